import ArgumentParser
import Localization

struct ConfigOption: ParsableArguments {
    @Option(
        name: .customLong("config"),
        help: ArgumentHelp(
            en: "The configuration file. If omitted, only WXKEEPER_… environment variables are used.",
            zh: "配置文件；不指定则只读取 WXKEEPER_… 环境变量。",
            valueName: "file"
        ),
        completion: .file()
    )
    var file: String?
}
