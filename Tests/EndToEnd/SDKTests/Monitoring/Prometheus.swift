import Basics
import CurlClient
import FoundationEssentials
import TestSupport
import Testing

/// A real Prometheus that scrapes a cluster every two seconds, and evaluates the shipped alert rules.
struct Prometheus {
    typealias Labels = [String: String]

    struct Rule: Decodable {
        let name: String
        let query: String
        let health: String
        let annotations: Labels
        let alerts: [Alert]
    }

    struct Alert: Decodable {
        let state: String
        let labels: Labels
        let annotations: Labels
    }

    private struct Response<Content: Decodable>: Decodable {
        let data: Content
    }

    private struct RuleList: Decodable {
        struct Group: Decodable {
            let rules: [Rule]
        }

        let groups: [Group]
    }

    private struct QueryResult: Decodable {
        struct Series: Decodable {
            let metric: Labels
        }

        let result: [Series]
    }

    /// The nodes are scraped twice: without a namespace as in the documentation, and with one as on Kubernetes.
    static let jobs = [(name: "wxkeeper", namespace: ""), (name: "tokens", namespace: "prod")]

    private var http: LabClient
    private let startTime = Date.now.unixSeconds

    init(scraping cluster: Cluster) async throws {
        let sandbox = cluster.sandbox
        http = cluster.front
        http.port = try sandbox.port()

        let arguments = [
            "--config.file=\(try sandbox.write(Self.configuration(for: cluster), to: "prometheus.yml"))",
            "--storage.tsdb.path=\(sandbox.path)/prometheus",
            "--web.listen-address=127.0.0.1:\(http.port)",
        ]
        try await sandbox.start(SDKPaths.prometheus, arguments).waitFor("Server is ready")
    }

    var rules: [Rule] {
        get async throws { try await get(RuleList.self, at: "rules").groups.flatMap(\.rules) }
    }

    /// Returns the labels of every series that a query yields at any time since the start, or throws if it is invalid.
    func series(of query: String) async throws -> [Labels] {
        let range = "start=\(startTime)&end=\(Date.now.unixSeconds)&step=1"
        let target = "query_range?query=\(query.percentEncoded())&\(range)"
        return try await get(QueryResult.self, at: target).result.map(\.metric)
    }

    /// Waits until a query has had a result in every job.
    func waitForSeries(of query: String) async throws {
        try await eventually("Prometheus has \(query)", every: .milliseconds(500)) {
            try await series(of: "group by (job) (\(query))").count == Self.jobs.count
        }
    }

    /// Waits for an alert in every job, with `text` in its summary or description.
    ///
    /// A pending alert is enough, except in a long run, which waits out the rule's `for` until the alert fires.
    func waitForAlert(_ name: String, saying text: String) async throws {
        var alerts: [Alert] = []
        try await eventually("\(name) says \"\(text)\": \(alerts)", within: .seconds(300), every: .seconds(1)) {
            alerts = try await rules.filter { $0.name == name }.flatMap(\.alerts)
            let active = isLongRun ? alerts.filter { $0.state == "firing" } : alerts
            let matching = active.filter { $0.annotations.values.joined().contains(text) }
            return Set(matching.map { $0.labels["job"] }).count == Self.jobs.count
        }
    }

    private func get<Content: Decodable>(_ type: Content.Type, at target: String) async throws -> Content {
        let response = try await http.get("/api/v1/\(target)")
        try #require(response.status == 200, "\(target): \(response.text)")
        return try JSON.decode(Response<Content>.self, from: response.body).data
    }

    private static func configuration(for cluster: Cluster) -> String {
        let targets = cluster.nodes.map { "127.0.0.1:\($0.http.port)" }
        let scrapes = jobs.map { job in
            """
            - job_name: \(job.name)
              authorization: { credentials: "\(cluster.plan.key)" }
              static_configs: [{ targets: \(targets), labels: { namespace: "\(job.namespace)" } }]
            """
        }
        return """
            global: { scrape_interval: 2s, evaluation_interval: 2s }
            rule_files: ["\(repositoryPath)/deploy/prometheus/alerts.yml"]
            scrape_configs:
            \(scrapes.joined(separator: "\n"))
            """
    }
}
