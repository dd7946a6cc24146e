internal import KeeperCore
internal import KeeperHTTP
internal import Synchronization

/// The node's latest `Snapshot` behind one short lock: the loop writes it, and any thread may read it.
///
/// This is all that `GET /token` touches.
final class ReadTable: Sendable {
    /// Goes up when a reading changes before its `until`, and when the node starts to drain.
    let generation = Atomic<UInt64>(0)

    private let content: Mutex<Content>
    private let overlap: Duration
    private let clock: NodeClock

    init(_ snapshot: Snapshot, overlap: Duration, clock: NodeClock) {
        (self.overlap, self.clock) = (overlap, clock)
        var content = Content(snapshot: snapshot)
        content.replaceAll(with: snapshot.apps)
        self.content = Mutex(content)
    }

    /// A cheap copy to work on outside the lock; drop it soon, because a write meanwhile copies all apps.
    var snapshot: Snapshot { content.withLock { $0.snapshot } }
    var node: NodeState { content.withLock { $0.snapshot.node } }
    var isDraining: Bool { content.withLock { $0.snapshot.node.isDraining } }

    func read(_ app: AppID) -> TokenReading {
        let now = clock.now
        return content.withLock { content in
            guard let index = content.indexByApp[app] else { return .unknownApp }
            let reading = content.snapshot.apps[index].reading(staleAt: content.snapshot.node.staleAt, at: now)
            return reading.map { .token($0, until: clock[$0.until]) } ?? .none
        }
    }

    /// The app that has this token, or had it less than `overlap` ago.
    func owner(of token: Fingerprint) -> AppID? {
        let state = content.withLock { content in content.indexByToken[token].map { content.snapshot.apps[$0] } }
        guard let state, let current = state.credential else { return nil }
        let end = token == current.fingerprint ? current.expiresAt : current.fetchedAt + overlap
        return clock.now < end ? state.app.id : nil
    }

    /// Applies the result of one event in one step, so that no reader sees an old token with a new confirmation.
    /// - Returns: the apps that got another credential, unless the list of apps itself has changed.
    func publish(_ actions: [Action], node: NodeState) -> [AppID] {
        content.withLock { content in
            let old = content.snapshot.node
            // The clock is read under the lock, so it is no earlier than that of any reader who saw the old state.
            let isFreshAgain = node.staleAt > old.staleAt && clock.now >= old.staleAt
            var readingsDiffer = isFreshAgain || node.staleAt < old.staleAt || node.isDraining != old.isDraining
            var changed: [AppID] = []
            func update(_ index: Int, to new: AppState) {
                // Skipping what has not changed also spares the copy if somebody holds a snapshot.
                guard new != content.snapshot.apps[index] else { return }
                let old = content.replace(at: index, with: new)
                if new.credential != old.credential { changed.append(new.app.id) }
                if new.promisedUntil != old.promisedUntil { readingsDiffer = true }
            }
            for action in actions {
                switch action {
                case .publish(let index, let new): update(index, to: new)
                case .publishAll(let apps) where apps.elementsEqual(content.snapshot.apps, by: { $0.app == $1.app }):
                    for index in apps.indices { update(index, to: apps[index]) }
                case .publishAll(let apps):
                    content.replaceAll(with: apps)
                    readingsDiffer = true
                default: break
                }
            }
            content.snapshot.node = node
            if readingsDiffer || !changed.isEmpty { generation.add(1, ordering: .releasing) }
            return changed
        }
    }
}

private struct Content {
    var snapshot: Snapshot
    var indexByApp: [AppID: Int] = [:]
    /// Keyed by fingerprint, so that previous tokens need not be kept.
    var indexByToken: [Fingerprint: Int] = [:]

    /// Returns the state that was replaced.
    mutating func replace(at index: Int, with new: AppState) -> AppState {
        let old = exchange(&snapshot.apps[index], with: new)
        for token in Self.tokens(of: old) { indexByToken[token] = nil }
        for token in Self.tokens(of: new) { indexByToken[token] = index }
        return old
    }

    mutating func replaceAll(with apps: [AppState]) {
        (snapshot.apps, indexByApp, indexByToken) = (apps, Dictionary(minimumCapacity: apps.count), [:])
        for (index, state) in apps.enumerated() {
            indexByApp[state.app.id] = index
            for token in Self.tokens(of: state) { indexByToken[token] = index }
        }
    }

    private static func tokens(of state: AppState) -> [Fingerprint] {
        guard let credential = state.credential, !credential.line.isTicket else { return [] }
        return [credential.fingerprint] + credential.earlier.prefix(1)
    }
}
