/// A leadership term number, or zero before the first term.
package typealias Epoch = UInt64

/// The part of the lease that keeps changing as long as its holder is alive.
///
/// Only the holder advances it.
package struct LeaseBeat: Equatable, Sendable {
    /// What the store reports if it has no lease at all.
    static let missing = LeaseBeat(epoch: 0, beat: 0)

    package var epoch: Epoch
    /// Counts the holder's ticks.
    package var beat: UInt64

    package init(epoch: Epoch = 0, beat: UInt64 = 0) {
        self.epoch = epoch
        self.beat = beat
    }
}
