import KeeperConfiguration
import TestSupport
import Testing

/// The AppSecret of the app `wx1`, and the value of the variable `S`.
let secret = "k3b9x7q2m5w8r4t6"

/// Supplies one valid app, so that a test's YAML can be about something else.
let oneApp = ["WXKEEPER_APPID": "wx1", "WXKEEPER_APPSECRET": secret, "S": secret]

// MARK: Reading

/// Reads `yaml` with the variables of `oneApp` and any others.
func read(
    _ yaml: String,
    _ variables: [String: String] = [:],
    in folder: String = "."
) throws(ConfigurationError) -> Configuration {
    let environment = oneApp.merging(variables) { _, given in given }
    return try Configuration(yaml: yaml, environment: environment, folder: folder)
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

/// Expects exactly one problem, whose English text contains `text`.
func expectOne(_ problems: [Problem], containing text: String, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(problems.count == 1, "\(problems)", sourceLocation: sourceLocation)
    #expect(problems.first?.description.contains(text) == true, "\(problems)", sourceLocation: sourceLocation)
}

// MARK: Writing

/// A `cluster` section with this Redis URL and any further keys.
func cluster(_ redis: String, _ keys: String = "") -> String {
    "cluster: { redis: '\(redis)', secret: { env: S }, \(keys) }\n"
}

/// An `apps` section that gives the app of `oneApp` further keys.
func app(_ keys: String) -> String {
    "apps: [{ appid: wx1, \(keys) }]\n"
}

/// A `clients` section with one valid client that has further keys.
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

/// The keys and variables in the first column of the tables in `docs/keys.md`.
func documentedKeys() throws -> [String] {
    let lines = try readFile(repositoryPath + "/docs/keys.md").split(separator: "\n")
    let rows = lines.filter { $0.hasPrefix("| `") }
    return rows.map { String($0.split(separator: "`")[1]) }
}
