/// Why there is no connection to Redis.
package indirect enum ConnectionFailure: Hashable, Codable, Sendable {
    /// Why TLS could not be set up.
    package enum TLSReason: Hashable, Codable, Sendable {
        /// The port does not offer TLS 1.2 or later.
        case unsupportedVersion
        /// The server rejects our certificate, or requires one and we have none.
        case clientCertificateRejected
        case wrongName
        /// The server's certificate has expired, or is not valid yet.
        case wrongDate
        case unknownAuthority
        /// Any other error, with the TLS library's message.
        case other(detail: Excerpt)
    }

    /// Connecting or authenticating to the server at this `host:port` failed.
    case server(address: String, cause: StoreError)
    case hostUnknown
    case connectionRefused
    case closed
    case noResponse
    /// We closed the connection because we received data that was not a reply to any of our commands.
    case unexpectedReply
    case tls(TLSReason)

    /// No sentinel named a master.
    ///
    /// `cause` is the error from the last sentinel that failed.
    case noSentinel(cause: StoreError)
    case rejectedBySentinels
    case unknownMaster(name: String)

    /// No server of a Redis Cluster responded.
    case noClusterServer(cause: StoreError)
    /// Our slot in a Redis Cluster has a new master, which we have not found yet.
    case slotMoved
    case slotMigrating
    case clusterDown

    /// Any other system or library error.
    case systemError(Excerpt)
}
