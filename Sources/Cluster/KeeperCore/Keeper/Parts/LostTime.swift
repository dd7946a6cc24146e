import Basics

/// Tracks how much older a credential may be than the node's monotonic clock says.
///
/// That clock can stand still while a virtual machine is paused, and the only sign is that the time of day jumps. But
/// the time of day also jumps when it is set, so a jump alone must neither expire nor rotate a token. We ask WeChat.
///
/// A fetch that rotates nothing returns the true lifetime, which settles the matter. A classic token can only be
/// probed. If it works, it is renewed before `earliestExpiry`, unless it has outlived that time and so disproved it.
struct LostTime {
    /// The credential's expiry if no time was lost.
    let latestExpiry: Instant
    private(set) var lastJumpAt = Instant.origin
    /// When to ask WeChat, or nil if it has responded since the last jump.
    private(set) var checkAt: Instant?
    /// Both clocks show the same pause, possibly minutes apart, so their jumps must not be added up.
    private var byClock: [ClockJump.Clock: Duration] = [:]

    init(of credential: Credential) {
        latestExpiry = credential.expiresAt
    }

    /// The credential's expiry if every forward jump was a pause.
    var earliestExpiry: Instant { latestExpiry - (byClock.values.max() ?? .zero) }

    /// Whether the jumps can account for a token that is found dead or replaced at `now`.
    func explainsDeath(at now: Instant) -> Bool { checkAt != nil || now >= earliestExpiry }

    mutating func record(_ jump: ClockJump, at now: Instant, checkAt time: Instant) {
        byClock[jump.clock] = (byClock[jump.clock, default: .zero] + jump.amount).atLeastZero
        lastJumpAt = now
        checkAt = checkAt ?? time
    }

    mutating func probeEnded(_ outcome: ProbeOutcome, _ context: NodeContext) {
        guard checkAt != nil else { return }
        if case .inconclusive = outcome {
            checkAt = context.nextFastCheck
            return
        }

        checkAt = nil
        if case .alive = outcome, context.now > earliestExpiry + Schedule.clockTolerance {
            byClock = [:]
        }
    }
}
