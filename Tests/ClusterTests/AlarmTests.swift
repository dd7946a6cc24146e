import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Alarms that a real cluster posts to a real receiver.
    @Suite struct AlarmTests {
        @Test func wrongSecret_IsPostedOnce_AndAgainByTheNextLeader() async throws {
            var plan = ClusterPlan(apps: [.init("wx-good", .stable), .init("wx-bad", .stable, hasTrueSecret: false)])
            try await AlarmReceiver.with { receiver in
                plan.webhook = receiver.url
                try await withCluster(plan) { cluster in
                    try await eventually("it is posted", within: .seconds(40)) {
                        try receiver.raised("stopped").count == 1
                    }
                    try await cluster.awaitLeader().askToLeave()
                    try await eventually("it is posted again", within: .seconds(40)) {
                        try receiver.raised("stopped").count == 2
                    }
                    #expect(try receiver.raised("stopped").allSatisfy { $0.appid == "wx-bad" && $0.errcode == 40125 })
                    #expect(!receiver.bodies.joined().contains("wx-good"))
                    // The folder's logs are searched for secrets.
                    try cluster.folder.write(receiver.bodies.joined(separator: "\n"), to: "alarms.log")
                }
            }
        }
    }
}
