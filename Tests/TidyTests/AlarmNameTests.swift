import Alarms
import KeeperCore
import TestSupport
import Testing

/// Keeps the runbook and the shipped monitoring in step with `AlarmKind`.
@Suite(.exclusive) struct AlarmNameTests {
    private static let rulesFile = "deploy/prometheus/alerts.yml"
    private static let folders = ["docs", "docs/zh"]
    /// The alarms for which a rule of another name fires.
    private static let otherRules = [AlarmKind.classicExpiring.name: "TokenExpiring"]

    /// The alarms that reach the webhook and the metrics.
    private let alarms = Set(AlarmKind.allCases.filter { !$0.isConsoleOnly }.map(\.name))

    @Test(arguments: folders)
    func `every alarm has a row in the runbook`(folder: String) throws {
        #expect(alarms.subtracting(try names(on: "\(folder)/guides/alarms.md")) == [])
    }

    @Test func `every alarm has a Prometheus rule`() throws {
        let rules = try ruleNames().map(letters)

        #expect(alarms.filter { !rules.contains(letters(of: Self.otherRules[$0] ?? $0)) } == [])
    }

    @Test(arguments: folders)
    func `every Prometheus rule has a row in the runbook`(folder: String) throws {
        let rows = try names(on: "\(folder)/guides/alarms.md").map(letters)

        #expect(try ruleNames().filter { !rows.contains(letters(of: $0)) } == [])
    }

    @Test(arguments: folders)
    func `the documents list only alarms and rules that exist`(folder: String) throws {
        let listed = try names(on: "\(folder)/guides/alarms.md") + names(on: "\(folder)/reference/callbacks.md")

        #expect(Set(listed).subtracting(alarms).subtracting(try ruleNames()) == [])
    }

    @Test func `the Prometheus rules select only alarms that exist`() throws {
        let selected = try Repository.text(of: Self.rulesFile).captures(of: #"wxkeeper_alarms\{kind="([^"]+)""#)

        try #require(!selected.isEmpty)
        #expect(Set(selected).subtracting(alarms) == [])
    }

    @Test func `the core's alarms have declared names`() {
        #expect(Set(ClusterAlarm.Kind.allCases.map(\.rawValue)).subtracting(alarms) == [])
    }

    /// The names of the rules, without the prefix `Wxkeeper`.
    private func ruleNames() throws -> [String] {
        try Repository.text(of: Self.rulesFile).captures(of: #"alert: Wxkeeper(\w+)"#)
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
