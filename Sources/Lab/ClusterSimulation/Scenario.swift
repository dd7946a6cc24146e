import KeeperCore

/// A world's settings, credentials and faults, generated from its seed.
struct Scenario {
    private struct Lifetimes {
        var lifetime: Double
        var overlap: Int
    }

    /// Most lifetimes are short, so that tokens are renewed often during a storm.
    ///
    /// With the last entry, no token is due for renewal during the run.
    private static let lifetimes = [
        Lifetimes(lifetime: 8, overlap: 4),
        Lifetimes(lifetime: 8, overlap: 4),
        Lifetimes(lifetime: 30, overlap: 10),
        Lifetimes(lifetime: 7200, overlap: 20),
    ]

    /// The credentials that a world has in addition to one classic token.
    private static let extraCredentials: [[CredentialSpec]] = [
        [], [.stable], [.wecom], [.ticket], [.otherClassic, .stable],
    ]
    private static let extraCredentialsForOutages: [[CredentialSpec]] = [
        [.stable], [.wecom], [.stable, .stableTicket],
    ]

    /// The lifetime of WeChat's tokens, in seconds.
    let lifetime: Double
    /// One for each node.
    let schedules: [Schedule]
    let credentials: [CredentialSpec]
    /// The faults to pick from.
    ///
    /// Listing a fault more than once makes it more likely.
    let faults: [WorldFault]
    /// Whether any rotation counts as a violation, because no fault in this scenario requires one.
    let isQuiet: Bool
    /// Whether no token is due for renewal during the run.
    let hasLongLivedTokens: Bool

    init(_ kind: Trial.Kind, without omittedRule: Rule?, random: inout SplitMix64) {
        // Two guarantees (no unnecessary rotations, and safety with mixed settings) hold only if the nodes or Redis
        // keep their state. To test them, some worlds omit restarts and others omit data loss. Failovers always lose
        // data.
        let avoidableDataLoss = kind == .replicas ? [] : WorldFault.dataLoss
        let omittedFaults = random.pick([[], [], WorldFault.restarts, avoidableDataLoss])
        let retainsState = !omittedFaults.isEmpty
        let hasMixedSettings = retainsState && random.flipCoin()

        let lifetimes = random.pick(Self.lifetimes)
        lifetime = lifetimes.lifetime
        let isLongLived = lifetimes.lifetime == 7200
        hasLongLivedTokens = isLongLived
        isQuiet = retainsState && isLongLived && random.flipCoin()

        schedules = (0..<3).map { _ in
            var schedule = Schedule(
                ttl: .seconds(hasMixedSettings ? random.pick([2, 3, 12]) : 3),
                callTimeout: .seconds(hasMixedSettings ? random.pick([1, 3, 8]) : 3),
                overlap: .seconds(lifetimes.overlap),
                watch: .seconds(10)
            )
            schedule.omittedRule = omittedRule
            return schedule
        }

        let extraCredentials = random.pick(kind == .outage ? Self.extraCredentialsForOutages : Self.extraCredentials)
        let isLongEnoughForTickets = lifetimes.lifetime > 8
        credentials = [.classic] + extraCredentials.filter { isLongEnoughForTickets || !$0.id.isTicket }

        let excluded = isQuiet ? omittedFaults + WorldFault.tokenLoss : omittedFaults
        faults = Self.drawFaults(for: kind, excluding: excluded, random: &random)
    }

    private static func drawFaults(
        for kind: Trial.Kind,
        excluding excluded: [WorldFault],
        random: inout SplitMix64
    ) -> [WorldFault] {
        let allowed = WorldFault.allCases.filter { $0 != .failOver && !excluded.contains($0) }
        var faults = allowed
        // Repeating a few kinds of fault reaches corner cases that an even mix does not.
        if random.flipCoin() {
            faults = (0..<5).map { _ in random.pick(allowed) }
        }
        if kind == .replicas {
            faults += Array(repeating: .failOver, count: faults.count / 2)
        }
        return faults
    }
}
