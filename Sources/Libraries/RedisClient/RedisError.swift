package import Basics
package import Certificates
import NIOCore
import SystemPackage

/// Why a command failed.
package indirect enum RedisError: Error, Equatable, Sendable {
    // MARK: The command may have been sent

    /// Redis replied with an error.
    ///
    /// Its text is treated as a secret, because it may quote a password or other arguments.
    case errorReply(Secret)
    /// The reply is valid RESP, but not what the command should have returned.
    case unexpectedReply
    /// No reply arrived before the deadline or before the connection closed.
    ///
    /// The command may have run, or may still run.
    ///
    /// This error is also used for a command that was never sent, because its deadline had passed or the
    /// queue was full.
    case timedOut

    // MARK: Connection errors

    /// Connecting or authenticating to the server at this `host:port` failed.
    case cannotConnect(address: String, cause: RedisError)
    case hostUnknown
    case connectionRefused
    case closed
    /// The server did not accept the connection in time, or left a command unanswered for too long.
    case noResponse
    /// The data received was not RESP, exceeded our limits, or was not a reply to any of our commands.
    case protocolViolation
    case tls(TLSFailure)
    /// Any other system or NIO error, with its description.
    case system(String)

    // MARK: Sentinel errors

    /// No sentinel reported a master.
    ///
    /// `cause` is the last error received.
    case noSentinel(cause: RedisError)
    /// The last sentinel that failed replied with an error, which usually means wrong credentials or a wrong port.
    case rejectedBySentinels
    /// A sentinel told us the master's address, and so accepts our login, but rejected `SENTINEL MASTER`.
    case sentinelMasterRejected
    case unknownMaster(name: String)

    // MARK: Redis Cluster errors

    /// No server responded to `CLUSTER SLOTS`.
    ///
    /// `cause` is the first error received.
    case noClusterServer(cause: RedisError)
    /// `MOVED`: the slot has another master.
    case slotMoved
    /// `ASK` or `TRYAGAIN`: the slot's keys are on their way to another master.
    case slotMigrating
    /// `CLUSTERDOWN`, or the slot has no master.
    case clusterDown
}

extension RedisError {
    /// Classifies a socket's error, leaving out the function name and the errno that NIO puts in its description.
    init(socketError error: any Error) {
        guard let error = error as? IOError else {
            self = .system("\(error)")
            return
        }
        self =
            switch Errno(rawValue: error.errnoCode) {
            case .connectionRefused: .connectionRefused
            case .connectionReset, .brokenPipe: .closed
            case let other: .system(other.description)
            }
    }
}
