import Testing

/// Runs a subset of the drills.
@Suite struct FailoverTests {
    @Test func killingTheLeaderDuringACallCausesOneExtraRotation() async throws {
        try await expectDrillToPass("kill-leader-in-call")
    }

    @Test func aPartitionedLeaderIsReplacedOverTLS() async throws {
        try await expectDrillToPass("cut-leader", hasTLS: true)
    }

    @Test func aNodeThatCannotReachWeChatStopsGettingCallsAndLogins() async throws {
        try await expectDrillToPass("wechat-refused")
    }

    @Test func restoringAnOldBackupDoesNotBringBackAnInvalidToken() async throws {
        try await expectDrillToPass("redis-restore")
    }
}
