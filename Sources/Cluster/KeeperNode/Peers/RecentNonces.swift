import KeeperCore

/// Remembers each nonce for at least `retention`, in bounded memory.
///
/// The nonces are kept in two generations, so that forgetting them takes one step and no timer.
struct RecentNonces {
    /// Beyond this many, nonces are rejected; forgetting some instead would allow a replay.
    private static let maxPerGeneration = 1 << 20

    private let retention: Duration
    private var current: Set<UInt64> = []
    private var previous: Set<UInt64> = []
    private var currentSince = Instant.origin

    init(retention: Duration) {
        self.retention = retention
    }

    /// Remembers a nonce; returns false if it was seen before, or if there is no room for it.
    mutating func admit(_ nonce: UInt64, at now: Instant) -> Bool {
        if now - currentSince > retention {
            previous = current
            current = []
            currentSince = now
        }
        guard current.count < Self.maxPerGeneration else { return false }
        guard !previous.contains(nonce) else { return false }
        return current.insert(nonce).inserted
    }
}
