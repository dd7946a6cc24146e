import ArgumentParser
import Localization

struct OutputOption: ParsableArguments {
    @Flag(help: ArgumentHelp(en: "Print the output as JSON.", zh: "以 JSON 格式输出。"))
    var json = false
}
