/// What a client trusts and what it shows, as a plain value.
package struct TLSClientSettings: Hashable, Sendable {
    /// The authorities that may sign a server's certificate; nil means those of the system.
    package var authorities: [X509Certificate]?
    /// Our own certificate, for servers that ask for one.
    package var identity: TLSIdentity?

    package init(authorities: [X509Certificate]? = nil, identity: TLSIdentity? = nil) {
        self.authorities = authorities
        self.identity = identity
    }
}
