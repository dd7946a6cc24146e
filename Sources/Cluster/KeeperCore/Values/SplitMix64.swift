/// A seeded random number generator, so that a simulation can be replayed.
///
/// Do not use it for secrets. The constants are from Sebastiano Vigna's reference implementation.
package struct SplitMix64: RandomNumberGenerator, Sendable {
    private var state: UInt64

    package init(seed: UInt64) { state = seed }

    package mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// Returns a number in `0..<1` with the full 53 bits of precision.
    package mutating func nextUnit() -> Double { Double(next() >> 11) * 0x1p-53 }
}
