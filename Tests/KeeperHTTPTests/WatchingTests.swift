import Foundation
import KeeperCore
import LocalCluster
import Testing

@testable import KeeperHTTP

/// Prometheus and Grafana find what the files in `deploy` ask for.
@Suite struct WatchingTests {
    private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()
    private static let promtool = root.appending(path: ".build/recipes/bin/promtool").path

    /// All that a node can tell.
    private static let metrics: String = {
        let status = NodeStatus.example(apps: [.example("wx1"), .example("wx2", isInDoubt: true)])
        return MetricsText(
            status, Measurements(),
            .init(refused: [401: 1], auditLost: 0, certificateLeft: .seconds(1)), tellsAllApps: false
        ).text
    }()

    private func text(_ path: String) throws -> String {
        try String(contentsOf: Self.root.appending(path: path), encoding: .utf8)
    }

    @Test(arguments: ["deploy/prometheus/alerts.yml", "deploy/grafana/wxkeeper.json", "docs/metrics.md"])
    func everyMetricThatIsNamed_IsTold(path: String) throws {
        // A histogram has samples of other names than its own.
        let told = Set(Self.metrics.matches(of: /(?m)^(?:# TYPE )?(wxkeeper_\w+)/).map(\.output.1))
        let named = Set(try text(path).matches(of: /wxkeeper_[a-z_]+/).map(\.output))
        #expect(named.count > 10 && named.subtracting(told) == [])
    }

    @Test func alertsByKind_AskForKindsThatThereAre() throws {
        let kinds = Set(try text("deploy/prometheus/alerts.yml").matches(of: /kind="([a-z-]+)"/).map { String($0.1) })
        // Of these a rule asks by another figure, which lasts longer or comes sooner.
        let others: Set = ["not-ready"]
        #expect(kinds.union(others) == Set(Alarm.Kind.allCases.map(\.rawValue)))
    }

    /// Clusters in two namespaces may have the same job.
    @Test func dashboard_ShowsOneClusterAtATime() throws {
        let dashboard = try text("deploy/grafana/wxkeeper.json")
        let filters = dashboard.matches(of: /wxkeeper_[a-z_]+\x7B([^\x7D]*)/).map(\.output.1)
        #expect(filters.count > 20)
        #expect(filters.filter { !$0.hasPrefix(#"namespace=~\"$namespace\""#) } == [])
    }

    /// `runbook` leads to what to do.
    @Test(.enabled(if: FileManager.default.fileExists(atPath: root.appending(path: "docs/operating.md").path)))
    func everyAlert_HasItsPlaceInTheOperatingGuide() throws {
        let alerts = try text("deploy/prometheus/alerts.yml")
        let places = Set(alerts.matches(of: /docs\/operating\.md#([a-z-]+)/).map { String($0.1) })
        let guide = try text("docs/operating.md")
        #expect(places.count == alerts.split(separator: "- alert:").count - 1)
        #expect(places.filter { !guide.contains("id=\"\($0)\"") } == [])
    }

    /// `deploy/recipes.sh` brings the tool.
    @Test(.enabled(if: FileManager.default.isExecutableFile(atPath: promtool)))
    func promtool_HasNoComplaint() async throws {
        try await Folder.with { folder in
            let path = try folder.write(Self.metrics, to: "metrics")
            let end = try await Finished(
                running: "sh", ["-c", "\"$0\" check metrics <\"$1\" 2>&1", Self.promtool, path])
            #expect(end.output.isEmpty && end.errors.isEmpty, "\(end.output)")
        }
    }
}
