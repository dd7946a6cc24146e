/// Spaces out an app's unplanned rotations and enforces a daily limit on them.
///
/// The counts are kept in the node's memory, so write access to Redis is not enough to use up WeChat's quota.
struct RotationLimiter {
    /// The number of rotations in the 24 hours that end at `periodEnd`.
    private(set) var rotations = 0
    /// How many of those rotations replaced a token that was dead or in doubt.
    ///
    /// Both daily limits use this counter, so replacing a dead token also counts towards the lower limit for tokens in
    /// doubt.
    private var repairs = 0
    /// The end of the current period, which may be in the past.
    ///
    /// A new period begins with the first rotation after the previous period has ended.
    private(set) var periodEnd = Instant.origin
    private var spacedUntil = Instant.origin

    /// The earliest time for replacing a token that is dead or in doubt.
    func nextRepair(isDead: Bool) -> Instant {
        let limit = isDead ? Schedule.maxDailyDeadTokenRepairs : Schedule.maxDailyInDoubtRepairs
        return repairs < limit ? spacedUntil : max(spacedUntil, periodEnd)
    }

    /// Counts a call that rotated the token, or may have.
    mutating func count(_ cause: FetchCause, at now: Instant) {
        if now >= periodEnd {
            rotations = 0
            repairs = 0
            periodEnd = now + Schedule.day
        }
        rotations += 1
        if cause.isRepair {
            repairs += 1
        }
    }

    /// Starts the pause between repairs if this credential came from a repair.
    mutating func space(after credential: Credential, _ schedule: Schedule, at now: Instant) {
        guard credential.cause.isRepair else { return }
        // A node may read the credential long after the call, for example when it starts.
        let callEnd = min(now, credential.fetchedAt + schedule.callWindow)
        spacedUntil = max(spacedUntil, callEnd + schedule.repairSpacing)
    }
}
