import KeeperConfiguration
import TestSupport
import Testing

/// The AppSecret for `wx1`, also available as the environment variable `S`.
let secret = "k3b9x7q2m5w8r4t6"

/// Environment variables that define one valid app, so tests can leave it out of their YAML.
let oneApp = ["WXKEEPER_APPID": "wx1", "WXKEEPER_APPSECRET": secret, "S": secret]

// MARK: Reading

/// Parses `yaml` using the `oneApp` environment plus `variables`.
func read(
    _ yaml: String,
    _ variables: [String: String] = [:],
    in folder: String = "."
) throws(ConfigurationError) -> Configuration {
    let environment = oneApp.merging(variables) { _, given in given }
    return try Configuration(yaml: yaml, environment: environment, directory: folder)
}

/// The errors that `read` finds, or an empty array for a valid configuration.
func errors(_ yaml: String, _ variables: [String: String] = [:], in folder: String = ".") -> [Problem] {
    do {
        _ = try read(yaml, variables, in: folder)
        return []
    } catch {
        return error.problems
    }
}

/// Checks that there is exactly one problem and that its English message contains `text`.
func expectOne(_ problems: [Problem], containing text: String, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(problems.count == 1, "\(problems)", sourceLocation: sourceLocation)
    #expect(problems.first?.description.contains(text) == true, "\(problems)", sourceLocation: sourceLocation)
}

// MARK: Writing

/// Returns a `cluster` section with the given Redis URL and extra settings.
func cluster(_ redis: String, _ keys: String = "") -> String {
    "cluster: { redis: '\(redis)', secret: { value: 'cluster-${S}' }, \(keys) }\n"
}

/// Returns an `apps` section that adds settings to `wx1`.
func app(_ keys: String) -> String {
    "apps: [{ appid: wx1, \(keys) }]\n"
}

/// Returns a `clients` section with one valid client and the given extra settings.
func client(_ keys: String) -> String {
    "clients: [{ id: shop, key: { env: S }, apps: all, \(keys) }]\n"
}

/// Turns `apps[].api` into `{ apps: [{ api: VALUE }] }`.
func yaml(setting keyPath: String, to value: String) -> String {
    var yaml = value
    for step in keyPath.split(separator: ".").reversed() {
        if step.hasSuffix("[]") {
            yaml = "{ \(step.dropLast(2)): [\(yaml)] }"
        } else {
            yaml = "{ \(step): \(yaml) }"
        }
    }
    return yaml
}

/// The keys and variables in the first column of the tables in `docs/reference/keys.md`.
func documentedKeys() throws -> [String] {
    let lines = try readFile(repositoryPath + "/docs/reference/keys.md").split(separator: "\n")
    let rows = lines.filter { $0.hasPrefix("| `") }
    return rows.map { String($0.split(separator: "`")[1]) }
}
