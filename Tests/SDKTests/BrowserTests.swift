import Foundation
import LocalCluster
import Testing

extension SDKTests {
    /// What a browser has seen on the status page.
    private struct Sight: Decodable {
        let languages: [String]
        /// The longest time, in milliseconds, from an order's answer until somebody else's page shows what came of it.
        let longestMs: Int
        let untranslated, errors: [String]
    }

    /// `WXKEEPER_SCREENSHOTS` names a folder for pictures of the page.
    @Test func statusPage_FollowsTheCluster_AndSpeaksBothLanguages() async throws {
        let plan = ClusterPlan(apps: [app])
        try await withCluster(plan) { cluster in
            let leader = try await cluster.awaitLeader()
            let others = cluster.nodes.filter { $0 !== leader }
            var environment = [
                "LEADER_URL": cluster.url(of: leader.port), "WATCHED_URL": cluster.url(of: others[0].port),
                "KEEPER_KEY": cluster.secrets.operate,
                "HOME": cluster.folder.path,
            ]
            environment["SCREENSHOTS"] = ProcessInfo.processInfo.environment["WXKEEPER_SCREENSHOTS"]
            let finished = try await Finished(
                running: "\(sdks ?? "")/bin/python3", [Recipes.programs.appending(path: "browser.py").path],
                environment: environment)
            try #require(finished.ending == .exited(0), "\(finished.errors.suffix(5000))")
            let decoder = JSONDecoder()
            decoder.keyDecodingStrategy = .convertFromSnakeCase
            let sight = try decoder.decode(Sight.self, from: Data(finished.output.utf8))
            #expect(sight.languages == ["en", "zh-CN"])
            // The page polls every two seconds.
            #expect(sight.longestMs < 10_000)
            #expect(sight.errors == [] && sight.untranslated == [])
        }
    }
}
