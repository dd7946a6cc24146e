import Basics
package import CurlClient
package import Localization

/// One `GET /token` in a drill.
///
/// Times are relative to the start of the drill.
package struct TokenRead: Sendable {
    package enum Outcome: Sendable {
        /// The token's hash, and the node that served it.
        case token(hash: Int, node: String?)
        case failure(ReadFailure)

        /// Sends a request exactly once, since a retry would hide the failures that a drill looks for.
        package init(of send: () async throws -> CurlResponse) async {
            do {
                let response = try await send()
                let body = try? JSON.decode(Body.self, from: response.body, snakeCase: true)
                let node = response.header("X-Wxkeeper-Node")
                if let token = body?.accessToken {
                    self = .token(hash: Array(token.utf8).hashValue, node: node)
                } else if let node {
                    self = .failure(.rejected(by: node, status: response.status, errmsg: body?.errmsg))
                } else {
                    self = .failure(.balancerError(status: response.status))
                }
            } catch {
                self = .failure(ReadFailure(error))
            }
        }
    }

    private struct Body: Decodable {
        let accessToken: String?
        let errmsg: String?
    }

    /// A read fails if it has no token after this long.
    package static let timeout = Duration.seconds(10)

    package let app: String
    package let start: Duration
    package let end: Duration
    package let outcome: Outcome
    /// Whether WeChat no longer accepted the token when the read ended, which only the simulator can tell.
    package let isDead: Bool

    package init(app: String, start: Duration, end: Duration, outcome: Outcome, isDead: Bool = false) {
        self.app = app
        self.start = start
        self.end = end
        self.outcome = outcome
        self.isDead = isDead
    }

    package var hasFailed: Bool { failure != nil }

    /// Distinguishes tokens within this process, without keeping them.
    package var tokenHash: Int? {
        guard case .token(let hash, _) = outcome else { return nil }
        return hash
    }

    var servingNode: String? {
        guard case .token(_, let node) = outcome else { return nil }
        return node
    }

    var failure: ReadFailure? {
        guard case .failure(let failure) = outcome else { return nil }
        return failure
    }
}

extension [TokenRead] {
    /// One sentence for each way in which reads failed, saying how many, when, why and what to change.
    package var violations: [Localized] {
        guard !isEmpty else { return [Localized(en: "nothing was read", zh: "没有发出任何读取")] }

        return filter(\.hasFailed).grouped(by: \.failure?.summary).compactMap { failed in
            guard let first = failed.first, let last = failed.last, let failure = first.failure else { return nil }
            let from = first.start.secondsText
            let to = last.end.secondsText
            return Localized(
                en: """
                    \(failed.count) of \(count) reads failed between \(from) and \(to): \(failure.summary); \
                    \(failure.advice)
                    """,
                zh: "\(count) 次读取中有 \(failed.count) 次失败（\(from) 到 \(to)）：\(failure.summary)。\(failure.advice)"
            )
        }
    }
}
