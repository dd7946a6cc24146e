import TestSupport
import Testing

extension SDKTests {
    /// Schemathesis sends valid and invalid requests, and compares the responses with `openapi.yaml`.
    @Test(.enabled(if: isLongRun, "needs --long"))
    func `responses match the OpenAPI document`() async throws {
        var plan = ClusterPlan()
        plan.nodes = 2
        plan.apps = [LabApp("wx0123456789abcdef", settings: "tickets: [jsapi, wx_card]")]

        try await Cluster.with(plan) { cluster in
            let leader = try await cluster.leader()
            let run = try await ProcessResult(
                running: SDKPaths.installation + "/bin/schemathesis",
                ["--config-file", SDKPaths.programs + "/schemathesis.toml", "run", leader.http.url + "/openapi.yaml"],
                environment: ["KEEPER_KEY": plan.key, "HOME": cluster.sandbox.path],
                in: cluster.sandbox.path,
                within: .seconds(600)
            )

            #expect(run.terminationStatus == .exited(0), "\(run.output)\(run.errors)")
            #expect(cluster.nodes.allSatisfy { $0.isRunning })
        }
    }
}
