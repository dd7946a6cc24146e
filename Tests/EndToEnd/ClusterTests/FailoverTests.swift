import Testing

/// A sample of the drills.
@Suite(.serialized) struct FailoverTests {
    @Test func leaderKilledInACallIsFollowedByOneRepair() async throws {
        try await expectDrillToPass("kill-leader-in-call")
    }

    @Test func leaderThatIsCutOffIsReplacedOverTLS() async throws {
        try await expectDrillToPass("cut-leader", hasTLS: true)
    }

    @Test func oldBackupBringsNoDeadTokenBack() async throws {
        try await expectDrillToPass("redis-restore")
    }

    @Test func sentinelFailoverGoesUnnoticed() async throws {
        try await expectDrillToPass("redis-failover")
    }
}
