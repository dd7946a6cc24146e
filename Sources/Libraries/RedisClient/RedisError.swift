package import Basics
package import Certificates

/// Why a command has no result.
package indirect enum RedisError: Error, Equatable, Sendable {
    // MARK: The command may have been sent

    /// Redis answered with an error. Its text counts as a secret, because it may quote a password or other arguments.
    case errorReply(Secret)
    /// The reply is valid RESP, but not what the command should have returned.
    case unexpectedReply
    /// No reply came before the deadline or the end of the connection. The command may have run, or may still run.
    ///
    /// This is also the error of a command that was never written, because its time was up or the queue was full.
    case timedOut

    // MARK: There is no connection

    /// Connecting or logging in to the server at this `host:port` failed.
    case cannotConnect(address: String, cause: RedisError)
    case hostUnknown
    case connectionRefused
    case closed
    /// The server did not accept the connection in time, or left a command unanswered for too long.
    case noAnswer
    /// What arrived was not RESP, exceeded our limits, or answered nothing that we had sent.
    case protocolViolation
    case tls(TLSFailure)
    /// Any other error of the system or of NIO, by its description.
    case system(String)

    // MARK: The sentinels name no master

    /// The cause is the error of the last sentinel to fail.
    case noSentinel(cause: RedisError)
    /// The last sentinel to fail answered with an error, which usually means a wrong login or port.
    case sentinelsRefuse
    case unknownMaster(name: String)
}
