import TestSupport
import Testing
import WeChatSimulator

extension SDKTests {
    /// The checks are in `browser.py`.
    @Test func `the console works in Chromium`() async throws {
        var plan = ClusterPlan()
        plan.nodes = 2
        plan.watch = .zero
        plan.apps = [LabApp("wxshop", settings: "name: '<i>商城</i>'")]
        plan.apps += (10..<36).map { LabApp("wx\($0)") }

        try await Cluster.with(plan) { cluster in
            let checks = try await ProcessResult(
                running: SDKPaths.python,
                [SDKPaths.programs + "/browser.py", cluster.wechat.url] + cluster.nodes.map(\.http.url),
                environment: [
                    "ADMIN_KEY": plan.adminKey,
                    "OBSERVER_KEY": plan.key,
                    "REDIS_PORT": String(cluster.redis.port),
                    "LAB": try Program.find("wxkeeper-lab"),
                    "HOME": cluster.sandbox.path,
                ],
                within: .seconds(400)
            )
            try checks.checked()
        }
    }
}
