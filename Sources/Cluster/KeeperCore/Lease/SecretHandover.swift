import Basics

/// Hands the lease over when WeChat rejects this node's AppSecret and another node has a different one.
///
/// This happens when an AppSecret was reset and only some nodes have the new one so far. A node hands over only once
/// per app and secret, so the lease does not keep moving when every secret is wrong.
struct SecretHandover {
    private struct Attempt {
        /// The other nodes' secrets that have already been tried.
        var secrets: Set<Fingerprint>
        /// The app's token at the time of the handover.
        ///
        /// A new token shows that the handover worked, so this attempt no longer counts.
        var token: Fingerprint?
    }

    /// See `Comparison.otherSecrets`.
    var otherSecrets: [AppID: [NodeName: Fingerprint]] = [:]

    private var ownSecrets: [AppID: Secret] = [:]
    /// The apps for which this node has handed over since it got its current secret.
    private var attempts: [AppID: Attempt] = [:]

    mutating func configure(_ apps: [AppSpec]) {
        let previous = ownSecrets
        ownSecrets = Dictionary(uniqueKeysWithValues: apps.map { ($0.id, $0.secret) })
        attempts = attempts.filter { app, _ in ownSecrets[app] == previous[app] }
    }

    /// Records that WeChat rejects this node's AppSecret for `app`, whose current token is `token`.
    /// - Returns: whether the node should give up the lease now.
    mutating func shouldResign(over app: AppID, token: Fingerprint?, peers: [Member]) -> Bool {
        var failed: Set<Fingerprint> = []
        if let last = attempts[app], last.token == token {
            failed = last.secrets
        }

        let untried = alternatives(for: app, among: peers).subtracting(failed)
        guard !untried.isEmpty else { return false }
        attempts[app] = Attempt(secrets: failed.union(untried), token: token)
        return true
    }

    /// Whether to let another node take a released lease.
    ///
    /// Otherwise two nodes with the old secret could pass the lease to each other, and each would waste its
    /// only handover.
    func defers(to peers: [Member]) -> Bool {
        attempts.keys.contains { !alternatives(for: $0, among: peers).isEmpty }
    }

    private func alternatives(for app: AppID, among peers: [Member]) -> Set<Fingerprint> {
        Set(peers.compactMap { otherSecrets[app]?[$0.name] })
    }
}
