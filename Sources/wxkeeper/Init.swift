import ArgumentParser
import Basics
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperStore

struct Init: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Write a working configuration with fresh secrets.", "生成可直接使用的配置文件和密钥。"),
        discussion: localized(
            "Asks for whatever the options leave open. Never overwrites a file.",
            "没有用参数指定的内容会逐项询问。不会覆盖已有文件。"
        )
    )

    @Argument(help: .text("The folder to write to.", "输出目录。"), completion: .directory)
    var folder = "wxkeeper"
    @Option(help: .text("The appid of the first app; for WeCom, the corpid.", "第一个应用的 AppID；企业微信填企业 ID。"))
    var appid: String?
    @Option(
        help: .text(
            "official-account, mini-program or wecom; an id that begins with ww is wecom.",
            "official-account（公众号）、mini-program（小程序）或 wecom（企业微信）；ww 开头的 ID 按企业微信处理。"
        )
    )
    var kind: String?
    @Option(help: .text("What people call that app.", "该应用的名称。"))
    var name: String?
    @Option(help: .text("The file with its AppSecret; - for standard input.", "存放 AppSecret 的文件，- 表示标准输入。"))
    var secretFile: String?
    @Option(help: .text("The Redis URL; omit it for a single node.", "Redis 的 URL，单节点不用填。"))
    var redis: String?
    @Option(help: .text("The cluster's name in Redis.", "集群在 Redis 中的名称。"))
    var cluster = "prod"
    @Option(help: .text("The host:port at which others reach this node.", "本节点对外的地址和端口。"))
    var listen: String?
    @Option(help: .text("This node's name; by default the host name.", "节点名称，默认为主机名。"))
    var id: String?
    @Option(help: .text("Join a cluster, given a copy of another node's folder.", "加入已有集群：指定从其他节点复制来的配置目录。"))
    var join: String?

    private static let fileName = "wxkeeper.yaml"
    /// Nodes know only the hashes of these.
    private static let clientKeys = ["app.key", "admin.key"]
    private var file: String { "\(folder)/\(Self.fileName)" }

    func validate() throws {
        guard join == nil || [appid, kind, name, secretFile, redis].allSatisfy({ $0 == nil }) else {
            throw ValidationError(
                localized("--join takes the apps and Redis from the other node", "使用 --join 时，应用和 Redis 沿用已有节点的配置")
            )
        }
        if let login = redis.flatMap(URLParts.init)?.userInfo, !login.contains("${") {
            throw ValidationError(
                localized(
                    "--redis: other users can see a password here; write it as ${NAME}, or omit --redis to be asked",
                    "--redis：命令行里的密码会被其他用户看到；请写成 ${NAME}，或去掉 --redis 按提示输入"
                )
            )
        }
    }

    func run() async throws {
        guard !FileManager.default.fileExists(atPath: file) else {
            throw CommandError(
                .usage,
                "\(file) already exists; edit it, or choose another folder",
                "\(file) 已存在；请直接修改，或换一个目录"
            )
        }
        let files = try join.map(filesOfFurtherNode) ?? filesOfFirstNode()
        var written = FileManager.default.fileExists(atPath: folder) ? [] : [folder]
        do {
            for (name, text) in files {
                let path = "\(folder)/\(name)"
                try createPrivateFile(path, line: text)
                written.append(path)
                if isForService, !Self.clientKeys.contains(name) { try giveToService(name) }
            }
            let configuration = try Configuration(file: file, environment: environment)
            for warning in configuration.warnings { Console.warn(warning.text(in: language)) }
            if let cluster = configuration.cluster { try await inspect(cluster) }
            try Console.print(nextSteps(for: configuration, files: files.keys.sorted()))
        } catch {
            for path in written.reversed() { unsafe remove(path) }
            throw error
        }
    }

    /// Whether root is writing to the folder that the Debian package made.
    private var isForService: Bool { getuid() == 0 && SystemUser(ofPackageFolder: folder) != nil }

    /// The service needs the subfolders on the way to a file too.
    private func giveToService(_ name: String) throws {
        var path = folder
        for step in name.split(separator: "/") {
            path += "/\(step)"
            try FileManager.default.setAttributes([.ownerAccountName: "wxkeeper"], ofItemAtPath: path)
        }
    }

    /// Only an id that begins with `ww` settles it: older corporations have ids like those of accounts.
    private func kindOfApp(_ appid: String) throws -> String {
        guard !appid.looksLikeCorpID else {
            guard kind == nil || kind == "wecom" else {
                throw CommandError(
                    .usage,
                    "--kind: an id that begins with ww is a WeCom corpid; use wecom",
                    "--kind：ww 开头的是企业微信的企业 ID，请填 wecom"
                )
            }
            return "wecom"
        }
        return try Question(
            localized(
                "Kind (official-account, mini-program or wecom)",
                "应用类型（公众号填 official-account，小程序填 mini-program，企业微信填 wecom）"
            ),
            option: "--kind",
            default: "official-account",
            rule: localized("use official-account, mini-program or wecom", "请填 official-account、mini-program 或 wecom")
        ).answer(kind) { ["official-account", "mini-program", "wecom"].contains($0) }
    }

    private func filesOfFirstNode() throws -> [String: String] {
        let example = localized("expected something like wx0123456789abcdef", "格式应类似 wx0123456789abcdef")
        let prompt = localized("AppID (for WeCom, the corpid)", "AppID（企业微信填企业 ID）")
        let appid = try Question(prompt, option: "--appid", rule: example).answer(appid) {
            $0.isName(punctuation: "_-")
        }
        let kind = try kindOfApp(appid)
        let secret = try Question(
            localized("AppSecret (hidden)", "AppSecret（输入时不显示）"),
            option: "--secret-file",
            rule: localized(
                "expected 16 to 512 ASCII characters, without spaces or quotes",
                "应为 16 到 512 个 ASCII 字符，不带空格和引号"
            ),
            isHidden: true
        ).answer(secretFile.map { try Secret(file: $0, source: "--secret-file").reveal() }) {
            accepts("apps[0].secret", in: "apps: [{ secret: { env: ANSWER } }]", variables: ["ANSWER": $0])
        }
        let name = try Question(
            localized("App name (optional)", "应用名称（可不填）"),
            option: "--name",
            default: "",
            rule: localized("use up to 64 printable characters", "最多 64 个可见字符")
        ).answer(name) { $0.isEmpty || accepts("apps[0].name", in: "apps: [{ name: \(JSON.quoted($0)) }]") }
        let redis = try Question(
            localized("Redis URL (empty for a single node)", "Redis URL（单节点直接回车）"),
            option: "--redis",
            default: "",
            rule: localized(
                "use redis://[user:password@]host[:port][/db]; percent-encode the password, and set any ${NAME} first",
                "格式为 redis://[用户:密码@]主机[:端口][/库]；密码要做 URL 编码，${NAME} 要先设置"
            )
        ).answer(redis) {
            // A mistake in the option is explained in more detail when the file is read.
            self.redis != nil || $0.isEmpty || accepts("cluster.redis", in: "cluster: { redis: \(JSON.quoted($0)) }")
        }

        let (appKey, adminKey) = (Secret.random(), Secret.random())
        var files = ["appsecret": secret, "app.key": appKey.reveal(), "admin.key": adminKey.reveal()]
        var lines: [String] = []
        if !redis.isEmpty {
            files["cluster-secret"] = Secret.random().reveal()
            lines += [
                "cluster:", "  name: \(JSON.quoted(cluster))", "  redis: \(JSON.quoted(redis))",
                "  secret: { file: cluster-secret }", "",
            ]
        }
        lines += try ["node:"] + nodeIdentity(indent: "  ")
        if redis.isEmpty { lines += ["  state: \(isForService ? "/var/lib/wxkeeper" : "state")"] }
        lines += ["", "apps:", "  - appid: \(appid)", "    kind: \(kind)"]
        if kind == "wecom" { lines += ["    corpid: \(appid)"] }
        if !name.isEmpty { lines += ["    name: \(JSON.quoted(name))"] }
        lines += ["    secret: { file: appsecret }", "", "clients:", appKey.clientEntry(id: "app")]
        lines += [adminKey.clientEntry(id: "admin", rights: "read, refresh, observe, operate")]
        files[Self.fileName] = lines.joined(separator: "\n")
        return files
    }

    /// Whether the configuration's own rules allow what a fragment has at this key path.
    private func accepts(_ keyPath: String, in yaml: String, variables: [String: String] = environment) -> Bool {
        do { _ = try Configuration(yaml: yaml, environment: variables, folder: folder) } catch {
            return !error.problems.contains { $0.keyPath.hasPrefix(keyPath) }
        }
        return true
    }

    /// Copies the other node's files, changing only its name and address.
    private func filesOfFurtherNode(like source: String) throws -> [String: String] {
        guard let other = try Configuration.membership(file: "\(source)/\(Self.fileName)", environment: environment)
        else {
            throw CommandError(
                .usage,
                "--join: that is a single node; give it a cluster: section first",
                "--join：该节点是单节点，请先给它加上 cluster: 配置"
            )
        }
        var files: [String: String] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: source)
        where !Self.clientKeys.contains(name) && !name.hasPrefix("state/") && !name.hasPrefix(".") {
            // Skips folders. If a file that the node needs is unreadable, reading the new configuration reports it.
            files[name] = try? SmallFile(path: "\(source)/\(name)", limit: 1 << 24).text
        }
        var lines = files[Self.fileName, default: ""].split(
            omittingEmptySubsequences: false,
            whereSeparator: \.isNewline
        ).map(String.init)
        if !lines.contains(where: { $0.hasPrefix("node:") }) { lines.append("node:") }
        guard let head = lines.firstIndex(where: { $0.contains(/^node: *(#.*)?$/) }) else {
            throw CommandError(
                .usage,
                "--join: write the node: section with one key per line",
                "--join：请把 node: 改成每行一个配置项的写法"
            )
        }
        let section = lines[(head + 1)...].prefix { !$0.contains(/^[^ #]/) }
        let indent = section.first { $0.contains(/^ +[^ #]/) }?.prefix { $0 == " " } ?? "  "
        let shared = section.filter { !$0.contains(/^ +(id|listen|advertise):/) }
        let takenID = section.contains { $0.contains(/^ +id:/) } ? other.node.rawValue : nil
        lines.replaceSubrange(section.indices, with: try nodeIdentity(indent: indent, takenID: takenID) + shared)
        files[Self.fileName] = lines.joined(separator: "\n")
        return files
    }

    private func nodeIdentity(indent: Substring, takenID: String? = nil) throws -> [String] {
        let listen = try Question(
            localized("Address of this node", "本节点的地址"),
            option: "--listen",
            default: "127.0.0.1:2130",
            rule: localized(
                "use one of this machine's addresses, such as 10.0.0.11:2130",
                "请填写本机的具体地址，例如 10.0.0.11:2130"
            )
        ).answer(listen) { HostPort($0)?.isConcrete == true }
        let id = try Question(
            localized("Name of this node", "本节点的名称"),
            option: "--id",
            default: ProcessInfo.processInfo.hostName,
            rule: localized("each node needs its own name; ", "节点不能重名；") + nameRule
        ).answer(id) { $0.isName() && $0 != takenID }
        return ["\(indent)id: \(id)", "\(indent)listen: \"\(listen)\""]
    }

    /// A Redis that is not up yet is only worth a warning.
    private func inspect(_ cluster: ClusterSettings) async throws {
        do {
            guard try await RedisInspection(cluster, hasMirrors: false).otherSecret != nil else { return }
        } catch {
            return Console.warn("Redis: " + CommandError(inspection: error).message)
        }
        let hint = localized(
            " Did you mean --join? For a separate cluster, use --cluster NAME.",
            "要加入该集群请用 --join，要另建集群请用 --cluster 指定其他名称。"
        )
        throw CommandError(.configuration, cluster.otherSecretMessage + (join == nil ? hint : ""))
    }

    private func nextSteps(for configuration: Configuration, files: [String]) -> String {
        let (path, names) = (folder.shellQuoted, files.joined(separator: ", "))
        let program = isForService ? "sudo wxkeeper" : "wxkeeper"
        let url = configuration.node.localURL.shellQuoted
        var paragraphs = [
            localized(
                "Wrote \(names) to \(folder). Check the setup and start the node:",
                "已在 \(folder) 生成 \(names)。检查并启动节点："
            ),
            """
              \(program) check --live --config \(file.shellQuoted)
              \(isForService ? "sudo systemctl enable --now wxkeeper" : "wxkeeper serve --config \(file.shellQuoted)")
            """,
        ]
        if let join {
            paragraphs += [
                localized("If \(join) is only a copy, delete it: it contains secrets.", "\(join) 里有密钥，如果只是临时副本，请删除。")
            ]
        } else {
            paragraphs += [
                localized("app.key is for your programs, admin.key for you:", "app.key 给业务程序用，admin.key 用于运维："),
                """
                  \(program) token --url \(url) --key-file \(path)/app.key
                  \(program) status --url \(url) --key-file \(path)/admin.key
                """,
            ]
        }
        if join == nil, configuration.cluster != nil {
            paragraphs += [
                localized(
                    "To add a node, copy the folder to its machine as ./first and run:",
                    "添加节点时，把该目录复制到新机器的 ./first，再执行："
                ),
                "  \(program) init \(path) --join first",
            ]
        }
        return paragraphs.joined(separator: "\n\n")
    }
}

/// A value that comes from an option, or else from a person at the terminal.
private struct Question {
    let prompt, option, rule: String
    let fallback: String?
    let isHidden: Bool

    init(_ prompt: String, option: String, default fallback: String? = nil, rule: String? = nil, isHidden: Bool = false)
    {
        (self.prompt, self.option, self.fallback, self.isHidden) = (prompt, option, fallback, isHidden)
        self.rule = rule ?? localized("an answer is required", "此项必填")
    }

    func answer(_ given: String?, isValid: (String) -> Bool) throws -> String {
        while given == nil, isatty(STDIN_FILENO) == 1 {
            let line = prompt + (fallback.map { $0.isEmpty ? "" : " [\($0)]" } ?? "") + ": "
            if !isHidden { Console.write(line, to: STDERR_FILENO) }
            let typed = isHidden ? unsafe getpass(line).map { unsafe String(cString: $0) } : readLine()
            // getpass returns Ctrl-C as a character.
            guard let typed = typed?.trimmed, !typed.utf8.contains(3) else { throw ExitCode.failure }
            if let answer = typed.isEmpty ? fallback : typed, isValid(answer) { return answer }
            Console.error("  " + rule)
        }
        guard let answer = given ?? fallback else {
            throw CommandError(.usage, "\(option) is required when there is no terminal", "没有终端时必须指定 \(option)")
        }
        guard isValid(answer) else { throw CommandError(.usage, "\(option): \(rule)") }
        return answer
    }
}
