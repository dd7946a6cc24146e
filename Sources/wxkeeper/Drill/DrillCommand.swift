import ArgumentParser
import Basics
import Drills
import Localization

struct DrillCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drill",
        abstract: Localized(en: "Rehearse a failover on your own cluster.", zh: "在自己的集群上演练故障切换。").translated,
        discussion: Localized(
            en: """
                Reads tokens through --url, normally your load balancer, while each node leads in turn and fetches \
                from WeChat without replacing a token. This takes about 30 seconds and is safe in production. The key \
                needs read, observe, operate and all apps. Exits with status 1 if a node cannot fetch, a read fails, a \
                token is replaced needlessly, or there is no leader at the end.
                """,
            zh: """
                通过 --url（一般填负载均衡的地址）持续读取 token，同时让每个节点轮流担任 leader 并向微信获取一次 token\
                （不会顶掉现有 token）。约需 30 秒，可以在生产环境执行。密钥需要 read、observe 和 operate 权限，且能访问全部应用。\
                有节点无法获取、读取失败、出现多余的 token 刷新，或者结束时没有 leader，退出码为 1。
                """
        ).translated
    )

    /// The upper limit bounds memory use, since every read is kept.
    private static let watchLengths = Duration.seconds(1) ... .seconds(3600)

    @Option(
        help: ArgumentHelp(
            en: "Only measure for this long, such as 2m, while you kill a node or pull a cable. Ctrl-C ends it early.",
            zh: "只观测指定的时长（如 2m），由你来杀进程或拔网线。按 Ctrl-C 可提前结束。",
            valueName: "duration"
        )
    )
    var watch: String?

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let drill = try await LiveDrill(mode(), at: node)
        let result = await drill.run()
        try Terminal.print(node.output.json ? result.json(in: .user) : "\n" + result.text(in: .user))
        guard result.hasPassed else { throw ExitCode.failure }
    }

    private func mode() throws(CommandError) -> LiveDrill.Mode {
        guard let watch else { return .stepDown }
        guard let length = Duration(text: watch), Self.watchLengths.contains(length) else {
            throw CommandError(.usage, DrillPhrase.invalidLength(watch))
        }
        return .watch(length)
    }
}
