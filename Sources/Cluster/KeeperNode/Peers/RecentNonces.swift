import KeeperCore

/// Remembers each nonce for at least `retention`, in bounded memory.
///
/// The nonces are kept in two generations, so that expiring them takes one step and no timer.
struct RecentNonces {
    /// Further nonces are rejected, because evicting old ones early would allow a replay.
    private static let maxPerGeneration = 1 << 20

    private let retention: Duration
    private var current: Set<UInt64> = []
    private var previous: Set<UInt64> = []
    private var currentSince = Instant.origin

    init(retention: Duration) {
        self.retention = retention
    }

    /// Records a nonce, or returns false if it is a duplicate or the set is full.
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
