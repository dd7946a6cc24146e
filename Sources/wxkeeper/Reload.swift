import ArgumentParser
import Glibc
import KeeperConfiguration

struct Reload: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: localized("Have the running node read its configuration again.", "让运行中的节点重新加载配置。"),
        discussion: localized(
            "Run it on the node's machine, as root or as the node's user; it needs no key. "
                + "Exits with 78 if the node finds a mistake, and 69 if no node is running.",
            "请在节点所在的机器上，以 root 或运行节点的用户执行，不需要密钥。退出码：78 节点发现配置有误，69 节点没有运行。"
        )
    )

    @OptionGroup var config: ConfigOption

    func run() throws {
        var failures: [CommandError] = []
        for node in try nodesToAsk() {
            do { try report(node.reload(), of: node) } catch { failures.append(error) }
        }
        for failure in failures { Console.error(failure.message) }
        if let gravest = failures.map(\.status.rawValue).max() { throw ExitCode(gravest) }
    }

    /// Normally one, but several nodes can share a file if variables give them their names and addresses.
    private func nodesToAsk() throws(CommandError) -> [RunningNode] {
        let running = RunningNode.all(of: config.file)
        guard let first = running.first else { throw noNode }
        let permitted = running.filter { geteuid() == 0 || $0.user.id == geteuid() }
        guard !permitted.isEmpty else {
            throw CommandError(
                .failed,
                "the node runs as \(first.user.name); run this command as that user or as root",
                "节点以 \(first.user.name) 用户运行，请用该用户或 root 执行本命令"
            )
        }
        let readers = permitted.filter(\.canReadFile)
        // Without a reader, the file has probably been taken away from the node, which will say so.
        return readers.isEmpty ? Array(permitted.prefix(1)) : readers
    }

    private func report(_ verdict: ReloadVerdict?, of node: RunningNode) throws(CommandError) {
        switch verdict {
        case .applied(let summary, let warnings):
            // Whoever cannot read the file has not applied it.
            guard node.canReadFile else { throw noNode }
            for warning in warnings { Console.warn(warning) }
            try Console.print(summary)
        case .refused(let reasons):
            let outcome = localized(
                "The node, which runs as \(node.user.name), keeps its previous configuration.",
                "节点（运行用户：\(node.user.name)）继续使用原配置。"
            )
            throw CommandError(.configuration, (reasons + [outcome]).joined(separator: "\n"))
        case nil:
            throw CommandError(
                .unreachable,
                "the node did not answer; its log says whether it has reloaded",
                "节点没有响应，请查看它的日志，确认是否已重新加载"
            )
        }
    }

    private var noNode: CommandError {
        guard let file = config.file else {
            return CommandError(
                .unreachable,
                "no node is running here from these variables alone; add --config FILE, or start it",
                "本机没有仅用这些环境变量启动的节点；请加上 --config 指定配置文件，或先启动节点"
            )
        }
        return CommandError(
            .unreachable,
            "no node is running here with \(file); start it, or run this command in the node's container",
            "本机没有使用 \(file) 的节点在运行；请先启动节点，节点在容器里时请进入容器执行"
        )
    }
}
