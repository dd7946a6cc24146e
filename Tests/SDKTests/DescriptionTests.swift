import ClusterObservation
import Foundation
import LocalCluster
import Testing
import WeChatSimulator

extension SDKTests {
    /// How long requests are made up.
    private static let patience = 30

    /// schemathesis asks whatever `openapi.yaml` describes, and much that it forbids, and compares the answers.
    @Test func everyAnswer_IsAsDescribed() async throws {
        var plan = ClusterPlan(apps: [.init("wx0123456789abcdef", .classic, tickets: ["jsapi", "wx_card"])])
        plan.nodes = 2
        try await withCluster(plan) { cluster in
            let settings = Recipes.programs.appending(path: "schemathesis.toml").path
            let finished = try await Finished(
                running: "\(sdks ?? "")/bin/schemathesis",
                [
                    "--config-file", settings, "run",
                    "\(cluster.url(of: try await cluster.awaitLeader().port))/openapi.yaml",
                    "--max-time", "\(Self.patience)", "--seed", "1",
                ],
                environment: ["KEEPER_KEY": cluster.secrets.operate, "HOME": cluster.folder.path]
                    .merging(try await cluster.trust()) { $1 })
            #expect(finished.ending == .exited(0), "\(finished.output.suffix(20_000))\(finished.errors)")
            // Whatever was asked, all are well afterwards.
            for node in cluster.nodes { #expect(try node.process.ending == nil, "\(node.name)") }
        }
    }
}
