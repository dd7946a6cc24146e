import ArgumentParser
import Basics
import KeeperConfiguration
import Localization

/// Sets any key of the configuration file, so that a new setting needs no option of its own.
struct SetOption: ParsableArguments {
    @Option(
        name: .customLong("set"),
        help: ArgumentHelp(
            en: "Set any configuration key; can be repeated. Write a list as JSON. Do not use it for secrets.",
            zh: "设置任意配置项，可多次使用。列表请写成 JSON 数组；不要用它传密钥。",
            valueName: "key=value"
        )
    )
    var assignments: [String] = []

    /// Adds the assignments to the settings from other options, overriding those.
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
