/// An error that the store answers with.
///
/// It holds none of Redis's own text, which may quote our arguments or a stranger's data.
package enum StoreRefusal: Hashable, Codable, Sendable {
    /// What Redis objects to; the words in capitals are its error codes.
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
        case clusterMode
        case tooOld
        /// A command is disabled, renamed or unknown, as is common with a managed Redis.
        case commandUnavailable
        case unknownError
        /// The reply is not what the command should have returned.
        case unexpectedReply
    }

    /// Why a single node cannot use its state file.
    package enum FileReason: String, Codable, Sendable {
        case diskFull
        case inaccessible
        /// Another process holds the lock.
        case locked
    }

    /// `command` is the one of ours that Redis blames, if that can be told.
    case redis(RedisReason, command: String? = nil)
    case file(FileReason, path: String)
    /// An error of the system or a library that has no case of its own.
    case systemError(Excerpt)

    /// What Redis objects to; nil if the refusal is not from Redis.
    package var redisReason: RedisReason? {
        guard case .redis(let reason, _) = self else { return nil }
        return reason
    }
}
