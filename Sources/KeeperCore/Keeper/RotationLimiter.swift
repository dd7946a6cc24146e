/// Keeps the unplanned rotations of one app apart and under a daily limit.
///
/// It lives in the node's memory, so nobody who can write to Redis can use up WeChat's quota.
struct RotationLimiter {
    /// All rotations in the current period of 24 hours.
    private(set) var rotations = 0
    private var repairs = 0
    private var dayEnd = Instant.origin
    private var spacedUntil = Instant.origin

    /// The earliest time for replacing a token that is dead or in doubt.
    func nextRepair(isDead: Bool) -> Instant {
        let limit = isDead ? Schedule.maxDailyRepairsOfDead : Schedule.maxDailyRepairsInDoubt
        return repairs < limit ? spacedUntil : max(spacedUntil, dayEnd)
    }

    /// Counts a call that rotated the token, or may have.
    mutating func count(_ cause: FetchCause, at now: Instant) {
        if now >= dayEnd { (rotations, repairs, dayEnd) = (0, 0, now + Schedule.day) }
        rotations += 1
        if cause.isRepair { repairs += 1 }
    }

    /// Starts the pause if a repair brought this credential.
    mutating func space(after credential: Credential, _ schedule: Schedule, at now: Instant) {
        guard credential.cause.isRepair else { return }
        spacedUntil = max(spacedUntil, min(now, credential.fetchedAt + schedule.callWindow) + schedule.repairSpacing)
    }
}
