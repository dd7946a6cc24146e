import Basics

/// Tracks how much older a credential may be than the node's monotonic clock says.
///
/// That clock can stand still while a virtual machine is paused, and the only sign is that the time of day jumps. But
/// it also jumps when it is set, so a jump alone must neither expire nor rotate a token. We ask WeChat instead.
///
/// Fetching a stable token or a ticket is harmless, and returns its true lifetime. A classic token can only be probed.
/// If it still works, it is renewed before `earliestExpiry`. If it works even after that time, the jump was not a
/// pause, and the original expiry applies again.
struct LostTime {
    /// The credential's expiry if no time was lost.
    let latestExpiry: Instant
    private(set) var lastJumpAt = Instant.origin
    /// When to ask WeChat, or nil if it has responded since the last jump.
    private(set) var checkAt: Instant?
    /// Both clocks show the same pause, possibly minutes apart, so their jumps must not be added up.
    private var jumpsByClock: [ClockJump.Clock: Duration] = [:]

    init(of credential: Credential) {
        latestExpiry = credential.expiresAt
    }

    /// The credential's expiry if every forward jump was a pause.
    var earliestExpiry: Instant { latestExpiry - (jumpsByClock.values.max() ?? .zero) }

    /// Whether the jumps can account for a token that is found dead or replaced at `now`.
    func explainsDeath(at now: Instant) -> Bool { checkAt != nil || now >= earliestExpiry }

    mutating func record(_ jump: ClockJump, at now: Instant, checkAt time: Instant) {
        jumpsByClock[jump.clock] = (jumpsByClock[jump.clock, default: .zero] + jump.amount).atLeastZero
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
            jumpsByClock = [:]
        }
    }
}
