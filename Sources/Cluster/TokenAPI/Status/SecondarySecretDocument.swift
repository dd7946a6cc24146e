import Basics
import KeeperCore
import KeeperNode
import Localization

/// The part of `GET /status` that shows a `SecondarySecretStatus`.
package struct SecondarySecretDocument: Codable, Sendable {
    package struct Need: Codable, Sendable {
        package var code: String
        package var summary: String
        package var nodes: [String]?
        /// For passes, the time until the last one expires.
        package var secondsLeft: Int64?
    }

    /// False only if it is known that nothing needs the secret.
    package var needed: Bool
    package var summary: String
    package var advice: String?
    package var needs: [Need]
    /// The running nodes that do not have the secret.
    package var missingOn: [String]

    init(_ status: SecondarySecretStatus, in language: Language) {
        needed = !status.needs.isEmpty
        summary = status.summary.text(in: language)
        advice = status.advice?.text(in: language)
        needs = status.needs.map { Need($0, in: language) }
        missingOn = status.lacking.map(\.rawValue)
    }
}

extension SecondarySecretDocument.Need {
    fileprivate init(_ need: SecondarySecretStatus.Need, in language: Language) {
        self.init(code: need.code, summary: need.summary.text(in: language))
        switch need {
        case .writers(let names), .absentMembers(let names), .data(let names): nodes = names.map(\.rawValue)
        case .passes(let timeLeft): secondsLeft = timeLeft.wholeSeconds
        case .unknown: break
        }
    }
}
