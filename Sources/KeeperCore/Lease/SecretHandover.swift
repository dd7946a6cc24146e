import Basics

/// Moves the lease away from a node whose AppSecret WeChat refuses, if another node has a different one.
///
/// That is what happens when an AppSecret was reset and only some nodes have the new one yet. A node hands over once per
/// app and secret, so the lease does not circle when every secret is wrong.
struct SecretHandover {
    /// See `Comparison.otherSecrets`.
    var otherSecrets: [AppID: [NodeName: Fingerprint]] = [:]

    private var secrets: [AppID: Secret] = [:]
    /// For each app whose current secret was refused: the other secrets that have had their turn, and the token then.
    private var tried: [AppID: (secrets: Set<Fingerprint>, token: Fingerprint?)] = [:]

    mutating func configure(_ apps: [App]) {
        let previous = secrets
        secrets = Dictionary(uniqueKeysWithValues: apps.map { ($0.id, $0.secret) })
        tried = tried.filter { app, _ in secrets[app] == previous[app] }
    }

    /// Notes that WeChat refuses this node's AppSecret for `app`.
    /// - Parameter token: the app's current one. A new token shows that the last handover worked, so it does not count.
    /// - Returns: whether the node should give up the lease now.
    mutating func shouldResign(over app: AppID, token: Fingerprint?, peers: [Member]) -> Bool {
        var failed: Set<Fingerprint> = []
        if let last = tried[app], last.token == token { failed = last.secrets }
        let untried = alternatives(for: app, among: peers).subtracting(failed)
        guard !untried.isEmpty else { return false }
        tried[app] = (failed.union(untried), token)
        return true
    }

    /// Whether to leave a released lease to the others.
    ///
    /// Without this, two nodes with the old secret could pass the lease between them and use up their one handover each.
    func defers(to peers: @autoclosure () -> [Member]) -> Bool {
        tried.keys.contains { !alternatives(for: $0, among: peers()).isEmpty }
    }

    private func alternatives(for app: AppID, among peers: [Member]) -> Set<Fingerprint> {
        Set(peers.compactMap { otherSecrets[app]?[$0.name] })
    }
}
