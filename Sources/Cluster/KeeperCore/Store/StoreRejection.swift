/// An error reply from the store.
///
/// It contains none of Redis's own text, which may quote our arguments or untrusted data.
package enum StoreRejection: Hashable, Codable, Sendable {
    /// Why Redis rejected a command.
    ///
    /// The uppercase names below are Redis error codes.
    package enum RedisReason: String, Codable, Sendable {
        /// `OOM`.
        case outOfMemory
        /// `MISCONF`.
        case cannotSave
        /// `READONLY`: the server is a replica.
        case readOnly
        /// `NOREPLICAS`.
        case tooFewReplicas
        /// No replica acknowledged a write during `WAIT`.
        case notReplicated
        /// `NOAUTH`.
        case passwordRequired
        /// `WRONGPASS`.
        case wrongPassword
        /// We sent a password to a server that has none.
        case passwordNotSet
        /// `NOPERM`.
        case noPermission
        /// `LOADING`.
        case loading
        /// `BUSY`: a script is blocking the server.
        case busy
        case tooManyClients
        /// `DENIED`.
        case protectedMode
        case unknownDatabase
        /// The server is part of a Redis Cluster, but the URL does not say so.
        case clusterMode
        /// The URL is for a Redis Cluster, but the server is not part of one.
        case notClusterMode
        /// A run-time app still has `publish` from before a move to Redis Cluster.
        case mirrorsInCluster
        case tooOld
        /// A command is disabled, renamed or unknown, which is common with managed Redis services.
        case commandUnavailable
        /// A proxy responds, but cannot reach the server that has our keys.
        case unreachableBehindProxy
        case unknownError
        /// The reply is not what the command should have returned.
        case unexpectedReply
    }

    /// Why a node cannot use a file in its state directory.
    package enum FileReason: String, Codable, Sendable {
        case diskFull
        /// The disk has less free space than the databases leave in reserve.
        case lowOnSpace
        case inaccessible
        /// Another process holds the lock.
        case locked
        /// The file system does not support a lock, or SQLite cannot take one.
        case cannotLock
    }

    /// An error from Redis.
    ///
    /// `command` is the command that caused it, if that can be determined.
    case redis(RedisReason, command: String? = nil)
    /// `detail` is the error text of the system or of SQLite.
    case file(FileReason, path: String, detail: Excerpt? = nil)
    /// Any other system or library error.
    case systemError(Excerpt)

    /// Why Redis rejected the command, or nil if the error is not from Redis.
    package var redisReason: RedisReason? {
        guard case .redis(let reason, _) = self else { return nil }
        return reason
    }
}
