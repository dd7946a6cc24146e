/// The configuration's rules for single values, for a command that asks for them before there is a file.
package enum ValueRules {
    /// Whether `text` may be an app's secret; like a secret in a file or a variable, it is taken as it is.
    package static func allowsAppSecret(_ text: String) -> Bool {
        let name = "SECRET"
        return value(text, environment: [name: text]).variable(name).secret() != nil
    }

    /// Whether `text` may be written at `apps[].name`.
    package static func allowsAppName(_ text: String, environment: [String: String]) -> Bool {
        App.displayName(value(text, environment: environment)) != nil
    }

    /// Whether `text` may be written at `cluster.redis`.
    package static func allowsRedisURL(_ text: String, environment: [String: String]) -> Bool {
        ClusterSettings.redisURL(value(text, environment: environment)) != nil
    }

    /// The text as if it stood in a file, so that each `${NAME}` in it is replaced.
    private static func value(_ text: String, environment: [String: String]) -> Value {
        let reader = Reader([], file: nil, folder: ".", environment: environment)
        return Value(reader: reader, source: "", yaml: YAML(content: .text(text)))
    }
}
