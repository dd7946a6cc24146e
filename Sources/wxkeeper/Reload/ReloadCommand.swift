import ArgumentParser
import Glibc
import KeeperConfiguration
import Localization

struct ReloadCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reload",
        abstract: Localized(
            en: "Have the running node read its configuration again.",
            zh: "让运行中的节点重新加载配置。"
        ).translated,
        discussion: Localized(
            en: """
                Run it on the node's machine, as root or as the node's user; it needs no key. \
                Exits with 78 if the node finds a mistake, and 69 if no node is running.
                """,
            zh: "请在节点所在的机器上，以 root 或运行节点的用户执行，不需要密钥。退出码：78 节点发现配置有误，69 节点没有运行。"
        ).translated
    )

    @OptionGroup var config: ConfigOption

    func run() throws {
        var failures: [CommandError] = []
        for node in try nodesToAsk() {
            do {
                try reload(node)
            } catch {
                failures.append(error)
            }
        }

        for failure in failures {
            Terminal.error(failure.message)
        }
        if let exitCode = ExitCode(gravestOf: failures) { throw exitCode }
    }

    /// Normally one, but several nodes can share a file if variables give them their names and addresses.
    private func nodesToAsk() throws(CommandError) -> [RunningNode] {
        let running = RunningNode.all(of: config.file)
        guard let firstRunning = running.first else { throw noNode }

        let isRoot = geteuid() == 0
        let permitted = running.filter { isRoot || $0.user.id == geteuid() }
        guard let firstPermitted = permitted.first else {
            throw CommandError(.failed, ReloadPhrase.nodeOfOtherUser(firstRunning.user.name))
        }

        // If none can read the file, it has probably been taken away from the node, which will say so.
        let readers = permitted.filter(\.canReadFile)
        return readers.isEmpty ? [firstPermitted] : readers
    }

    private func reload(_ node: RunningNode) throws(CommandError) {
        guard let verdict = node.reload() else { throw CommandError(.unreachable, ReloadPhrase.noAnswer) }

        switch verdict {
        case .applied(let summary, let warnings):
            // Whoever cannot read the file has not applied it, and only poses as the node.
            guard node.canReadFile else { throw noNode }
            for warning in warnings {
                Terminal.warn(warning)
            }
            try Terminal.print(summary)

        case .refused(let reasons):
            let outcome = ReloadPhrase.keepsPreviousConfiguration(user: node.user.name)
            let lines = reasons + [outcome.translated]
            throw CommandError(.configuration, translated: lines.joined(separator: "\n"))
        }
    }

    private var noNode: CommandError {
        CommandError(.unreachable, ReloadPhrase.noNode(file: config.file))
    }
}
