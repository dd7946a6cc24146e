package import Basics
package import KeeperCore

/// A program or an operator with a key, and what it may do.
package struct Client: Sendable, Equatable {
    /// The words of `can`, which `docs/keys.md` explains.
    package enum Right: String, Sendable, CaseIterable {
        case read, refresh, login, call, listen, observe, operate
        /// It includes all others, since an admin can give itself any.
        case admin
    }

    /// A key, of which only the digest is kept.
    package struct Key: Sendable, Equatable {
        /// SHA-256 of the key's bytes.
        package var digest: [UInt8]
        /// The Unix second from which the key is refused.
        package var expiry: Int?
        /// The Unix second at which the API made it; nil for a key from the file.
        package var createdAt: Int?

        package init(digest: [UInt8], expiry: Int? = nil, createdAt: Int? = nil) {
            self.digest = digest
            self.expiry = expiry
            self.createdAt = createdAt
        }

        /// Whether it is accepted at this Unix second.
        package func works(at time: Int) -> Bool {
            guard let expiry else { return true }
            return time < expiry
        }
    }

    /// The id of the client that `WXKEEPER_CLIENT_KEY` is for.
    static let defaultID = "default"
    /// The id of the client that `WXKEEPER_ADMIN_KEY` is for.
    static let adminID = "admin"

    package var id: String
    /// One, or more while a key is being changed; some may have ended.
    package var keys: [Key]
    /// Nil means every app.
    package var apps: Set<AppID>?
    package var rights: Set<Right>
    /// The path prefixes that it may call through the gateway; empty means all.
    package var calls: [String] = []
    /// Where it may connect from; empty means anywhere.
    package var networks: [Network] = []
    package var limits = Limits()

    /// The client of `WXKEEPER_CLIENT_KEY`; it cannot `call`, so that the drop-in paths give it real tokens.
    package init(defaultKey key: Secret) {
        self.init(id: Self.defaultID, key: key, apps: nil, rights: [.read, .refresh, .login, .observe, .operate])
    }

    /// The client of `WXKEEPER_ADMIN_KEY`.
    package init(adminKey key: Secret) {
        self.init(id: Self.adminID, key: key, apps: nil, rights: [.admin])
    }

    /// A client that is not in the file: it has one key that never expires, no `from` and the default limits.
    package init(id: String, key: Secret, apps: Set<AppID>?, rights: Set<Right>) {
        self.id = id
        keys = [Key(digest: Crypto.sha256(key.reveal().utf8))]
        self.apps = apps
        self.rights = rights
    }

    package func can(_ right: Right) -> Bool {
        rights.contains(right) || rights.contains(.admin)
    }

    package func mayUse(_ app: AppID) -> Bool {
        guard let apps else { return true }
        return apps.contains(app)
    }

    /// Compares bytes, so the caller must already have refused dot segments and percent-encoding.
    package func mayCall(path: String) -> Bool {
        guard can(.call) else { return false }
        return calls.isEmpty || calls.contains { path.utf8.starts(with: $0.utf8) }
    }

    /// An unknown address passes only if the client has no `from`.
    package func mayConnect(from address: IPAddress?) -> Bool {
        if networks.isEmpty { return true }
        guard let address else { return false }
        return networks.contains { $0.contains(address) }
    }
}
