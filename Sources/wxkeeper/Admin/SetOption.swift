import ArgumentParser
import Basics
import KeeperConfiguration
import Localization

/// The `--set` option, for settings that have no dedicated option.
struct SetOption: ParsableArguments {
    @Option(
        name: .customLong("set"),
        help: ArgumentHelp(
            en: "Set any configuration key. Can be repeated. Use JSON for lists. Do not pass secrets this way.",
            zh: "设置任意配置项，可多次使用。列表请写成 JSON 数组；不要用它传密钥。",
            valueName: "key=value"
        )
    )
    var assignments: [String] = []

    /// Applies the assignments on top of `settings`.
    func applied(to settings: [String: JSONValue]) throws(CommandError) -> [String: JSONValue] {
        var settings = JSONValue.mapping(settings)
        for assignment in assignments {
            let parts = assignment.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2 else {
                throw CommandError(.usage, CommandPhrase.invalidValue(in: "--set", AdminPhrase.assignmentRule))
            }
            let list = try? JSON.decode([JSONValue].self, from: parts[1].utf8)
            settings[at: parts[0].splitAtDots] = list.map(JSONValue.list) ?? .text(parts[1])
        }
        return settings.members
    }
}
