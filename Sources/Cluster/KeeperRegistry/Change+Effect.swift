import Basics
import KeeperConfiguration

extension Change {
    /// Whether a change takes access away from anyone, which makes it urgent on every node.
    package enum Effect: Sendable {
        case keepsAccess
        /// It removes access, and may do other things too.
        case removesAccess
        /// It only revokes keys, suspends a client or removes subscribers. Such a change does not need Redis.
        case onlyRemovesAccess
    }
}

extension Change.Effect {
    init(ofEditing old: Client?, into new: Client?) {
        guard let old, let new else {
            self = .keepsAccess
            return
        }
        // An empty `from` allows every address. Any other difference counts, even if the networks overlap.
        let keepsAddresses =
            new.networks.isEmpty || (!old.networks.isEmpty && old.networks.allSatisfy(new.networks.contains))
        let keepsAll = new.hasAllPermissions(of: old) && keepsAddresses && !new.expires(before: old)
        self = keepsAll ? .keepsAccess : .removesAccess
    }

    init(ofEditing old: App?, into new: App?) {
        guard var old, let new else {
            self = .keepsAccess
            return
        }
        let ended = SubscriberChanges(from: old, to: new).ended.map(\.id)
        guard !ended.isEmpty else {
            self = new.acceptsAllSecrets(of: old) ? .keepsAccess : .removesAccess
            return
        }
        old.callback?.subscribers.removeAll { ended.contains($0.id) }
        self = old == new ? .onlyRemovesAccess : .removesAccess
    }
}

extension Client {
    /// Whether this client has an `until` date, and the other has a later one or none.
    func expires(before other: Client?) -> Bool {
        guard let expiry else { return false }
        guard let otherExpiry = other?.expiry else { return true }
        return expiry < otherExpiry
    }
}

extension App {
    /// Whether the AppSecret and the callback keys that the other app accepts from callers work for this one too.
    fileprivate func acceptsAllSecrets(of other: App) -> Bool {
        let acceptsSecret = !other.acceptsSecretAsKey || (acceptsSecretAsKey && secret == other.secret)
        guard let theirs = other.callback else { return acceptsSecret }
        return acceptsSecret && callback?.token == theirs.token && callback?.aesKey == theirs.aesKey
    }
}
