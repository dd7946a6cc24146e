/// Validates single configuration values, for commands that prompt for them before a file exists.
package enum ValueRules {
    /// Whether `text` is a valid AppSecret, taken literally like a secret in a file or a variable.
    package static func allowsAppSecret(_ text: String) -> Bool {
        let name = "SECRET"
        return value(text, environment: [name: text]).variable(name).secret() != nil
    }

    /// Whether `text` is valid for `apps[].name`, taken literally.
    package static func allowsAppName(_ text: String) -> Bool {
        App.isDisplayName(text)
    }

    /// Whether `text` is valid for `cluster.redis`.
    package static func allowsRedisURL(_ text: String, environment: [String: String]) -> Bool {
        ClusterSettings.redisURL(value(text, environment: environment)) != nil
    }

    /// Wraps the text as if it were in a file, so that each `${NAME}` in it is substituted.
    private static func value(_ text: String, environment: [String: String]) -> ConfigNode {
        let reader = Reader([], file: nil, directory: ".", environment: environment)
        return ConfigNode(reader: reader, source: "", yaml: YAML(content: .text(text)))
    }
}
