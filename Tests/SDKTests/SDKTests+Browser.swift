import TestSupport
import Testing
import WeChatSimulator

extension SDKTests {
    /// The checks are in `browser.py`.
    @Test func theStatusPageWorksInChromium() async throws {
        var plan = ClusterPlan()
        plan.nodes = 2
        plan.watch = .zero
        plan.apps = [LabApp("wxshop", settings: "name: '<i>商城</i>'")]
        plan.apps += (10..<36).map { LabApp("wx\($0)") }

        try await Cluster.with(plan) { cluster in
            let leader = try await cluster.leader()
            let checks = try await Finished(
                running: SDKPaths.python,
                [SDKPaths.programs + "/browser.py", leader.http.url, cluster.wechat.url],
                environment: ["KEEPER_KEY": plan.key, "HOME": cluster.sandbox.path],
                within: .seconds(300)
            )
            try checks.checked()
        }
    }
}
