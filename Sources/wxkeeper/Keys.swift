import ArgumentParser
import Basics
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperCore

struct Keygen: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Generate a client key and its configuration entry.", "生成客户端密钥和对应的配置。")
    )

    @Option(help: .text("The client's name.", "客户端名称。"))
    var id = "client"
    @OptionGroup var output: OutputOption

    func run() throws {
        guard id.isName() else { throw CommandError(.usage, "--id: \(nameRule)") }
        let key = Secret.random()
        let json = String(utf8: JSON.encode(["id": id, "key": key.reveal(), "sha256": key.sha256]))
        let text = """
            \(localized("Give this key to the client. It is shown only once:", "把这个密钥交给调用方，它只显示这一次："))

            \(key.reveal())

            \(localized("Add this under `clients:` on every node, then reload:", "把下面几行加到每个节点的 `clients:` 下，再重新加载配置："))

            \(key.clientEntry(id: id))
            """
        try Console.print(output.json ? json : text)
    }
}

let nameRule = localized("use up to 64 letters, digits, dots, dashes or underscores", "只能使用字母、数字、点、横线和下划线，最多 64 个字符")

extension Secret {
    /// 256 random bits, with a prefix for secret scanners.
    static func random() -> Secret { Secret("wxk_" + Crypto.randomBytes(32).base64URL) }

    /// Reads one word from a file, or from standard input for `-`.
    ///
    /// Errors name `source` and not the path, which may be the secret itself, given by mistake.
    init(file: String, source: String) throws(CommandError) {
        let text: String
        do {
            text = file == "-" ? readLine() ?? "" : try SmallFile(path: file).text
        } catch {
            throw CommandError(.usage, "\(source): cannot read the file: \(error)", "\(source)：无法读取文件：\(error)")
        }
        try self.init(word: text.trimmed, source: source)
    }

    init(word: String, source: String) throws(CommandError) {
        guard !word.isEmpty, word.utf8.allSatisfy(\.isVisible) else {
            throw CommandError(
                .usage,
                "\(source): expected one line of ASCII without spaces",
                "\(source)：内容应为一行不含空格的 ASCII 字符"
            )
        }
        self.init(word)
    }

    var sha256: String { Crypto.sha256(reveal().utf8).hex }

    /// An item of `clients:` for this key.
    func clientEntry(id: String, rights: String = "read, refresh, login") -> String {
        """
          - id: \(id)
            key: { sha256: \(sha256) }
            apps: all
            can: [\(rights)]
        """
    }
}

/// The key that a single node generates when its configuration has no clients.
struct DefaultKey {
    let path: String

    init(state: String) { path = state + "/client.key" }

    var exists: Bool { FileManager.default.fileExists(atPath: path) }

    /// Reads the key, creating it the first time.
    func load() throws(CommandError) -> Secret {
        if !exists { try createPrivateFile(path, line: Secret.random().reveal()) }
        return try Secret(file: path, source: path)
    }
}

/// Creates a file with mode 600, and its folder; the file appears complete or not at all, and never replaces another.
func createPrivateFile(_ path: String, line: String) throws(CommandError) {
    try? FileManager.default.createDirectory(
        at: URL(filePath: path).deletingLastPathComponent(),
        withIntermediateDirectories: true,
        attributes: [.posixPermissions: 0o700]
    )
    let draft = "\(path).\(Crypto.randomBytes(4).hex)"
    let file = unsafe open(draft, O_WRONLY | O_CREAT | O_EXCL, 0o600)
    guard file >= 0 else { throw .cannotWrite(path) }
    defer {
        close(file)
        unsafe unlink(draft)
    }
    guard Console.write(line + "\n", to: file), fsync(file) == 0 else { throw .cannotWrite(path) }
    // Some shared volumes have no hard links.
    guard unsafe link(draft, path) == 0 || (errno != EEXIST && rename(draft, path) == 0) else {
        throw .cannotWrite(path)
    }
}
