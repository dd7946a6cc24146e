import Basics
import KeeperCore

// Nodes of different versions compare the hashes of the strings in this file. If you change one, nodes will report a
// difference during a rolling upgrade. A property of an app or a client that is missing from the facts below is never
// compared, so a test counts the properties.

extension App {
    /// One line for each setting that changes what the app does, apart from its secret.
    ///
    /// Some contain other secrets.
    package var settingFacts: [String] {
        var facts = [
            "api \(tokenType.name)",
            "corpid \(corporation ?? "")",
            "base-url \(baseURL ?? "")",
            "drop-in \(takesSecretAsKey)",
        ]
        facts += tickets.map { "ticket \($0.rawValue)" }
        facts += jsDomains.map { "js-domain \($0)" }
        facts += mirrors.map(\.fact)
        if let callback {
            facts.append("callback \(callback.token.reveal()) \(callback.aesKey?.reveal() ?? "plain")")
            facts += callback.subscribers.map(\.fact)
        }
        return facts
    }
}

extension Subscriber {
    fileprivate var fact: String {
        let destination = url?.text ?? client ?? ""
        let keys = "\(token.reveal()) \(aesKey?.reveal() ?? "plain")"
        return "subscriber \(id.name) \(destination) \(replies.rawValue) \(keys) \(types.sorted())"
    }
}

extension MirrorKey {
    fileprivate var fact: String {
        switch content {
        case .token: "publish \(name) token"
        case .quotedToken: "publish \(name) quotedToken"
        case .end(let margin): "publish \(name) end(lessSeconds: \(margin))"
        }
    }
}

extension Client {
    /// One line for each key.
    package var keyFacts: [String] {
        keys.map { "\($0.digest.hex) until \($0.expiry ?? .max)" }
    }

    /// One line for each permission.
    package var permissionFacts: [String] {
        var facts = permissions.map { "can \($0.rawValue)" }
        facts += apps?.map { "app \($0)" } ?? ["all apps"]
        facts += calls.map { "call \($0)" }
        facts += networks.map { "from \($0)" }
        return facts
    }

    /// One line for each rate limit.
    package var limitFacts: [String] {
        ["reads \(limits.reads ?? .max)", "reports \(limits.reports)", "calls \(limits.calls ?? .max)"]
    }
}
