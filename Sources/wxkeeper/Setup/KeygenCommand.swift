import ArgumentParser
import Basics
import KeeperConfiguration
import Localization

struct KeygenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keygen",
        abstract: Localized(
            en: "Generate a client key and its configuration entry.",
            zh: "生成客户端密钥和对应的配置。"
        ).translated
    )

    @Option(help: ArgumentHelp(en: "The client ID.", zh: "客户端的 id。"))
    var id = "client"

    @OptionGroup var output: OutputOption

    func run() throws {
        guard id.isName() else {
            throw CommandError(.usage, CommandPhrase.invalidValue(in: "--id", CommandPhrase.nameRule))
        }

        let key = Secret.random()
        if output.json {
            try Terminal.print(json: ["id": id, "key": key.reveal(), "sha256": key.sha256])
        } else {
            try Terminal.print(CommandPhrase.newKey(key, entry: key.clientEntry(id: id)).translated)
        }
    }
}
