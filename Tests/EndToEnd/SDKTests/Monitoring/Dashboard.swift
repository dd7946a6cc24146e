import Basics
import TestSupport

/// The queries in the shipped Grafana dashboard.
struct Dashboard: Decodable {
    struct Target: Decodable {
        let expr: String
        let legendFormat: String?

        /// The labels that the legend shows.
        var legendLabels: [String] { (legendFormat ?? "").matches(of: /\{\{(\w+)\}\}/).map { String($0.1) } }
    }

    private struct Panel: Decodable {
        let targets: [Target]?
        /// The panels of a collapsed row.
        let panels: [Panel]?

        var allTargets: [Target] { (targets ?? []) + (panels ?? []).flatMap(\.allTargets) }
    }

    private struct Templating: Decodable {
        struct Variable: Decodable {
            let definition: String?
        }

        let list: [Variable]
    }

    private let panels: [Panel]
    private let templating: Templating

    /// Reads the dashboard, and replaces its variables as Grafana would.
    init(job: String, namespace: String) throws {
        let json = try readFile(repositoryPath + "/deploy/grafana/wxkeeper.json")
            .replacing("$job", with: job)
            .replacing("$namespace", with: namespace)
            .replacing("$__rate_interval", with: "1m")
        self = try JSON.decode(from: json.utf8)
    }

    var targets: [Target] { panels.flatMap(\.allTargets) }

    /// The queries behind the menus, with Grafana's `label_values` translated to PromQL.
    var variableQueries: [String] {
        templating.list.compactMap(\.definition).map { definition in
            definition.replacing(/label_values\((?<selector>.*), (?<label>\w+)\)/) {
                "group by (\($0.label)) (\($0.selector))"
            }
        }
    }
}
