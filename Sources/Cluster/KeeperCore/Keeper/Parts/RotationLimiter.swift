/// Keeps the unplanned rotations of one app apart and under a daily limit.
///
/// It lives in the node's memory, so nobody who can write to Redis can use up WeChat's quota.
struct RotationLimiter {
    /// All rotations in the period of 24 hours that ends at `periodEnd`.
    private(set) var rotations = 0
    /// Those of them that replaced a token that was dead or in doubt.
    ///
    /// Both limits apply to this one count, so repairs of dead tokens also use up the smaller allowance for doubt.
    private var repairs = 0
    /// A period begins with the first rotation after the previous one has ended, so this may be in the past.
    private(set) var periodEnd = Instant.origin
    private var spacedUntil = Instant.origin

    /// The earliest time for replacing a token that is dead or in doubt.
    func nextRepair(isDead: Bool) -> Instant {
        let limit = isDead ? Schedule.maxDailyRepairsOfDead : Schedule.maxDailyRepairsInDoubt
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

    /// Starts the pause if a repair brought this credential.
    mutating func space(after credential: Credential, _ schedule: Schedule, at now: Instant) {
        guard credential.cause.isRepair else { return }
        // A node may read the credential long after the call, for example when it starts.
        let callEnd = min(now, credential.fetchedAt + schedule.callWindow)
        spacedUntil = max(spacedUntil, callEnd + schedule.repairSpacing)
    }
}
