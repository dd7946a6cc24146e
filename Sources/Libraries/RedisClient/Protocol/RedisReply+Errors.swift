import Basics

/// Error replies that affect the whole connection or server rather than a single command.
extension RedisReply {
    /// The server is a replica, has lost its replicas or our slot, is restarting, or requires authentication.
    private static let reconnectCodes = [
        "READONLY", "MASTERDOWN", "NOREPLICAS", "UNBLOCKED", "LOADING", "NOAUTH", "MOVED", "CLUSTERDOWN",
    ]
    /// Messages that indicate the same conditions but have no dedicated error code.
    private static let reconnectPhrases = ["WAIT cannot be used with", "unauthenticated", clusterDownPhrase]
    /// With `cluster-allow-reads-when-down`, a master that is cut off still starts a script.
    ///
    /// The first write then fails with this text instead of `CLUSTERDOWN`.
    private static let clusterDownPhrase = "while the cluster is down"
    private static let maxErrorBytes = 400

    /// Whether reconnecting might fix this error, by reauthenticating or by reaching the new master.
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

    /// Why a server in a Redis Cluster does not serve the command's slot right now, or nil for any other reply.
    var slotError: RedisError? {
        guard let errorText else { return nil }
        if errorText.contains(Self.clusterDownPhrase) { return .clusterDown }

        return switch errorText.prefix(while: { $0 != " " }) {
        case "MOVED": .slotMoved
        case "ASK", "TRYAGAIN": .slotMigrating
        case "CLUSTERDOWN": .clusterDown
        default: nil
        }
    }

    private var errorText: String? {
        guard case .error(let text) = self else { return nil }
        return text.printable(limit: Self.maxErrorBytes)
    }

    /// Whether an error message has the given code.
    ///
    /// Before Redis 7, script errors have the code in the middle of the message, after a dash.
    private static func error(_ text: String, hasCode code: String) -> Bool {
        text.hasPrefix("\(code) ") || text.contains("-\(code) ")
    }
}
