import KeeperConfiguration

let secret = "k3b9x7q2m5w8r4t6"
/// Supplies one valid app, so that a test's YAML can be about something else.
let oneApp = ["WXKEEPER_APPID": "wx1", "WXKEEPER_APPSECRET": secret, "S": secret]

func read(
    _ yaml: String,
    _ variables: [String: String] = [:],
    in folder: String = "."
) throws(ConfigurationError) -> Configuration {
    try Configuration(yaml: yaml, environment: oneApp.merging(variables) { $1 }, folder: folder)
}

func mistakes(_ yaml: String, _ variables: [String: String] = [:], in folder: String = ".") -> [Problem] {
    do {
        _ = try read(yaml, variables, in: folder)
        return []
    } catch { return error.problems }
}

func cluster(_ redis: String, _ more: String = "") -> String {
    "cluster: { redis: '\(redis)', secret: { env: S }, \(more) }\n"
}
func app(_ keys: String) -> String { "apps: [{ appid: wx1, \(keys) }]\n" }
func client(_ keys: String) -> String { "clients: [{ id: shop, key: { env: S }, apps: all, \(keys) }]\n" }

extension [Problem] {
    func isOne(saying text: String) -> Bool { count == 1 && self[0].description.contains(text) }
}
