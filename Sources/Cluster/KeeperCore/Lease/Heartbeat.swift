/// The number of a term of leadership; zero before the first.
package typealias Epoch = UInt64

/// The part of the lease that changes while its holder lives.
///
/// Only the holder has a heartbeat. What every node sends is a `Tick`, and what it says about itself is a `Member`.
package struct Heartbeat: Equatable, Sendable {
    /// What the store reports if it has no lease at all.
    static let missing = Heartbeat(epoch: 0, beat: 0)

    package var epoch: Epoch
    /// Counts the holder's ticks.
    package var beat: UInt64

    package init(epoch: Epoch = 0, beat: UInt64 = 0) {
        self.epoch = epoch
        self.beat = beat
    }
}
