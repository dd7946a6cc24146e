/// The certificates that a TLS client trusts and presents.
package struct TLSClientSettings: Hashable, Sendable {
    /// The trusted CAs, or nil to use the system trust store.
    package var authorities: [X509Certificate]?
    /// The client certificate to present if the server requests one.
    package var identity: TLSIdentity?

    package init(authorities: [X509Certificate]? = nil, identity: TLSIdentity? = nil) {
        self.authorities = authorities
        self.identity = identity
    }
}
