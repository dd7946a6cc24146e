/// Why there is no connection to Redis.
package indirect enum ConnectionFailure: Hashable, Codable, Sendable {
    /// Why TLS could not be set up.
    package enum TLSReason: Hashable, Codable, Sendable {
        /// The port does not offer TLS 1.2 or later.
        case unsupportedVersion
        /// The server does not accept our certificate, or wants one and we have none.
        case clientCertificateRejected
        case wrongName
        /// The server's certificate has expired, or is not valid yet.
        case wrongDate
        case unknownAuthority
        /// The detail is the TLS library's description.
        case other(detail: Excerpt)
    }

    /// Connecting or logging in to the server at this `host:port` failed.
    case server(address: String, cause: StoreError)
    case hostUnknown
    case refused
    case closed
    case noAnswer
    /// We closed the connection, because what arrived was not a reply to anything that we had sent.
    case unexpectedReply
    case tls(TLSReason)

    /// No sentinel named a master; the cause is that of the last one to fail.
    case noSentinel(cause: StoreError)
    case sentinelsRefuse
    case unknownMaster(name: String)

    /// An error of the system or a library that has no case of its own.
    case systemError(Excerpt)
}
