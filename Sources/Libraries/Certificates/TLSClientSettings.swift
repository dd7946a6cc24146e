/// The certificates that a client trusts and presents, as a plain value.
package struct TLSClientSettings: Hashable, Sendable {
    /// The CAs that may sign a server's certificate, or nil for the system's.
    package var authorities: [X509Certificate]?
    /// Our own certificate, for servers that ask for one.
    package var identity: TLSIdentity?

    package init(authorities: [X509Certificate]? = nil, identity: TLSIdentity? = nil) {
        self.authorities = authorities
        self.identity = identity
    }
}
