import TestSupport
import Testing
import WeChatSimulator

extension SDKTests {
    /// The checks are in `browser.py`.
    @Test func theStatusPageWorksInChromium() async throws {
        let plan = Cluster.Plan {
            ($0.nodes, $0.watch) = (2, .zero)
            $0.apps = [.init("wxshop", settings: "name: '<i>商城</i>'")] + (10..<36).map { .init("wx\($0)") }
        }
        try await Cluster.with(plan) { cluster in
            _ = try await Finished(
                running: "\(sdks ?? "")/bin/python3",
                ["\(programs)/browser.py", cluster.leader().http.url, cluster.wechat.url],
                environment: ["KEEPER_KEY": plan.key, "HOME": cluster.sandbox.path],
                within: .seconds(300)
            ).checked()
        }
    }
}
