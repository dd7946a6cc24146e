import Basics

/// The error replies that concern a whole connection or server, and not just one command.
extension RedisReply {
    /// The server is a replica, has lost its replicas, is restarting, or requires authentication.
    private static let reconnectCodes = ["READONLY", "MASTERDOWN", "NOREPLICAS", "UNBLOCKED", "LOADING", "NOAUTH"]
    /// The same conditions, in errors that have no code of their own.
    private static let reconnectPhrases = ["WAIT cannot be used with", "unauthenticated"]
    private static let maxErrorBytes = 400

    /// Whether a new connection might succeed, because it authenticates again and may reach the new master.
    var requiresReconnect: Bool {
        guard let errorText else { return false }
        let hasCode = Self.reconnectCodes.contains { Self.error(errorText, hasCode: $0) }
        return hasCode || Self.reconnectPhrases.contains { errorText.contains($0) }
    }

    /// Whether the server has rejected a write because it has reached its `maxmemory`.
    var isOutOfMemory: Bool {
        guard let errorText else { return false }
        return Self.error(errorText, hasCode: "OOM")
    }

    private var errorText: String? {
        guard case .error(let text) = self else { return nil }
        return text.printable(limit: Self.maxErrorBytes)
    }

    /// Before Redis 7, the code of an error inside a script appears in the middle of the text, after a dash.
    private static func error(_ text: String, hasCode code: String) -> Bool {
        text.hasPrefix("\(code) ") || text.contains("-\(code) ")
    }
}
