import ArgumentParser
import Basics
import Glibc
import KeeperConfiguration
import Localization

/// Where a new AppSecret comes from; it is never an argument, which other users could see.
struct SecretOptions: ParsableArguments {
    @Option(help: ArgumentHelp(en: "The file with the AppSecret.", zh: "存放 AppSecret 的文件。"))
    var secretFile: String?

    @Flag(
        help: ArgumentHelp(
            en: "Save the secret even if WeChat cannot be asked whether it is right.",
            zh: "无法向微信验证 AppSecret 时也照样保存。"
        )
    )
    var force = false

    /// Reads the file if there is one, or else asks a person, or else reads standard input.
    func read() throws -> JSONValue {
        let isTerminal = isatty(STDIN_FILENO) == 1
        let file = secretFile ?? (isTerminal ? nil : "-")
        return .text(try Question.appSecret(from: file))
    }
}
