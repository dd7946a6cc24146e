import ArgumentParser
import Basics
import Localization

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: Localized(en: "Print the version and commit hash.", zh: "显示版本号和提交号。").translated
    )

    @OptionGroup var output: OutputOption

    func run() throws {
        let version = Wxkeeper.configuration.version
        if output.json {
            try Terminal.print(json: ["wxkeeper": version, "commit": Commit.id])
        } else {
            try Terminal.print("wxkeeper \(version)\ncommit \(Commit.id)")
        }
    }
}
