import TestSupport
import Testing

extension SDKTests {
    /// Schemathesis sends valid and invalid requests, and compares the responses with `openapi.yaml`.
    @Test(.enabled(if: isLongRun)) func responsesMatchOpenAPI() async throws {
        let plan = Cluster.Plan {
            $0.nodes = 2
            $0.apps = [.init("wx0123456789abcdef", settings: "tickets: [jsapi, wx_card]")]
        }
        try await Cluster.with(plan) { cluster in
            let url = try await cluster.leader().http.url + "/openapi.yaml"
            let run = try await Finished(
                running: "\(sdks ?? "")/bin/schemathesis",
                ["--config-file", "\(programs)/schemathesis.toml", "run", url],
                environment: ["KEEPER_KEY": plan.key, "HOME": cluster.sandbox.path],
                in: cluster.sandbox.path,
                within: .seconds(600)
            )
            #expect(run.ending == .exited(0), "\(run.output)\(run.errors)")
            #expect(cluster.nodes.allSatisfy { $0.isRunning })
        }
    }
}
