import Basics
import KeeperCore

/// Checks that a token works for the `expires_in` of every read that is not `stale`.
///
/// The guarantee covers only planned renewals. So no token is revoked here, Redis keeps its data, and no fault begins
/// during a rotating call, whose response it might lose.
struct RenewalTrial {
    private static let lifetime = 150.0
    /// Our margin is a tenth of this, and must cover the `Schedule.staleAfter` for which a node may miss a renewal.
    private static let overlap = Duration.seconds(60)
    /// Long enough for two renewals of a classic token, and for its first two values to end.
    private static let length = 230.0
    private static let step = 0.5
    private static let faultsPerSecond = 0.1
    private static let maxClockDrift = lifetime * 0.01

    private static let tokens: [CredentialSpec] = [.classic, .otherClassic, .stable]
    private static let faults: [WorldFault] = [
        .kill, .killAndRelease, .terminate, .stepDown, .freeze, .cutOff, .partition, .redisUnreachable, .redisDown,
        .restartRedis, .weChatBusy, .weChatUnreachable,
    ]

    let world: World

    init(seed: UInt64, without omittedRule: Rule?) {
        var schedule = Schedule(overlap: Self.overlap)
        schedule.omittedRule = omittedRule
        world = World(
            seed: seed,
            credentials: Self.tokens,
            schedules: Array(repeating: schedule, count: 3),
            lifetime: Self.lifetime
        )
    }

    /// Runs the trial and returns the number of faults injected.
    func run() -> Int {
        var faultCount = 0
        var promisedUntil: [Token: Double] = [:]
        while world.now < Self.length, world.violation == nil {
            if world.chance(Self.faultsPerSecond * Self.step), !hasOpenCall {
                world.inject(world.pick(Self.faults), at: world.pick(world.nodes), credential: Self.tokens[0].id)
                faultCount += 1
            }
            world.run(for: Self.step)

            promisedUntil.merge(statedExpiries(), uniquingKeysWith: max)
            for (token, expiry) in promisedUntil where world.now < expiry - Self.maxClockDrift {
                world.expect(world.weChat.accepts(token, at: world.now), "a token ended before its stated expiry")
            }
        }

        let hasAnyEnded = promisedUntil.keys.contains { !world.weChat.accepts($0, at: world.now) }
        world.expect(hasAnyEnded, "no token was followed to its end")
        return faultCount
    }

    private var hasOpenCall: Bool {
        // The record of a stable token keeps its placeholder call for ever.
        Self.tokens.contains { $0.tokenType == .classic && world.redis.master.records[$0.id]?.call != nil }
    }

    /// Reads every token at every node, and returns the expiries in true time.
    private func statedExpiries() -> [(Token, Double)] {
        let readings = world.nodes.flatMap { node in Self.tokens.compactMap { node.read($0.id) } }
        return readings.filter { !$0.isStale }.map { ($0.credential.token, world.now + Double($0.expiresIn)) }
    }
}
