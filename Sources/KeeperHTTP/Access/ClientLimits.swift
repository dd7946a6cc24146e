/// How often a client may ask at one node.
public struct ClientLimits: Equatable, Sendable {
    /// Reads; nil: as often as it likes.
    public var reads: Allowance.Rate?
    /// Reports of refused tokens.
    public var reports: Allowance.Rate

    /// Limits of so many a second, with room for bursts: of a second for reads, of twenty seconds for reports, which
    /// come when a whole farm finds its token dead.
    public init(readsPerSecond: Int? = nil, reportsPerSecond: Int = 20) {
        reads = readsPerSecond.map { Allowance.Rate(burst: $0, interval: Duration.seconds(1) / $0) }
        reports = Allowance.Rate(burst: 20 * reportsPerSecond, interval: Duration.seconds(1) / reportsPerSecond)
    }
}
