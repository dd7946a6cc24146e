import TestSupport
import Testing

@Suite(.exclusive) struct AlarmNameTests {
    /// `TokenExpiring` already fires in this case.
    private static let alarmsWithoutRule = ["classic-expiring"]

    @Test(arguments: ["docs", "docs/zh"])
    func `the sources, the runbook and the alert rules use the same names`(folder: String) throws {
        let listed = try names(on: "\(folder)/guides/alarms.md") + names(on: "\(folder)/reference/callbacks.md")
        let documented = Set(listed)

        // Names in capitals exist only in Prometheus.
        let alarms = documented.filter { $0 == $0.lowercased() }
        let sources = try Repository.files(in: "Sources", endingIn: ".swift").map(Repository.text).joined()
        let coreAlarms = try Repository.text(of: "Sources/Cluster/KeeperCore/Snapshot/ClusterAlarm.swift")
            .captures(of: #"case \w+ = "(.*)""#)
        let codes = try sources.captures(of: #"(?:code|kind): "([\w-]+)""#)
        #expect(alarms.subtracting(coreAlarms + codes) == [])
        #expect(Set(coreAlarms).subtracting(alarms) == [])

        let rules = try Repository.text(of: "deploy/prometheus/alerts.yml").captures(of: #"alert: Wxkeeper(\w+)"#)
        let expectedRules = documented.subtracting(Self.alarmsWithoutRule)
        #expect(Set(rules.map(letters)).symmetricDifference(expectedRules.map(letters)) == [])
    }

    /// The names in the first column of a page's tables of alarms.
    private func names(on page: String) throws -> [String] {
        let rows = try Repository.text(of: page).captures(of: #"^\| (?:alarm|告警) \|.*\n((?:\|.*\n)+)"#).joined()
        return try rows.captures(of: #"^\|([^|]+)"#).joined().captures(of: "`([^`]+)`")
    }

    private func letters(of name: String) -> String {
        name.lowercased().filter(\.isLetter)
    }
}
