import ArgumentParser
import Basics
import ClusterLab
import Drills
import FoundationEssentials
import KeeperCore
import Localization
import WeChatSimulator

struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Run a whole cluster on this machine: nodes, Redis, HAProxy and a simulated WeChat.",
        discussion: """
            Sample programs generate traffic, and one of them uses up a quota. The demo prints commands for you to \
            try. If you kill a node, it restarts after three seconds. Press Ctrl-C to stop everything.
            """
    )

    @Option(help: "The number of nodes.")
    var nodes = 3

    @Option(
        help: """
            HAProxy's port. The nodes use port + 1, port + 2 and so on. WeChat uses port + 10, and Redis uses \
            port + 20. Specify 0 to pick free ports.
            """
    )
    var port = 2130

    @Option(help: "The token lifetime.")
    var lifetime = "120s"

    private var language: Language { Language(environment: ProcessInfo.processInfo.environment) }

    func run() async throws {
        try require("--nodes", nodes, in: 1...9)
        try require("--port", port, in: 0...65_500)
        guard let tokenLifetime = Duration(text: lifetime), (20...86_400).contains(tokenLifetime.wholeSeconds) else {
            throw ValidationError("--lifetime is \(lifetime); expected 20s to 24h")
        }
        try requirePrograms(["haproxy"])

        show(Localized(en: "Starting the cluster (about ten seconds)…", zh: "正在启动集群，大约需要 10 秒……"))
        _ = try await untilInterrupted {
            try await DemoBot.run { try await runCluster(tokenLifetime: tokenLifetime, bot: $0) }
        }
    }

    private func runCluster(tokenLifetime: Duration, bot: DemoBot) async throws {
        let traffic = DemoTraffic()
        let plan = plan(tokenLifetime: tokenLifetime, apps: apps(with: bot), clients: traffic.clientsYAML)
        try await Cluster.with(plan) { cluster in
            for node in cluster.nodes {
                try writeProcessID(of: node, in: cluster.sandbox)
            }
            try await DemoHistory.record(in: cluster)
            let senders = try await traffic.setUp(in: cluster)
            show(try DemoGreeting(cluster: cluster, bot: bot, lifetime: lifetime))

            async let sending: Void = traffic.run(senders, in: cluster)
            async let pushing: Void = bot.simulateUsers(of: cluster)
            try await cluster.nodes.concurrentMap { try await supervise($0, in: cluster.sandbox) }
            _ = try await (sending, pushing)
        }
    }

    private func apps(with bot: DemoBot) -> [LabApp] {
        var newsletter = LabApp(
            DemoProgram.newsletterApp,
            .classic,
            settings: name(en: "Newsletter", zh: "公众号") + ", tickets: [jsapi], \(bot.yaml)"
        )
        newsletter.simulated.callsPerDay = [DemoProgram.templateMessage.path: DemoTraffic.remainingQuota]
        newsletter.simulated.unsubscribedUsers = [DemoProgram.unsubscribedUser]

        return [
            newsletter,
            LabApp(DemoProgram.shopApp, settings: name(en: "Shop", zh: "商城小程序") + ", kind: mini-program"),
            LabApp(DemoProgram.officeApp, .wecom, settings: name(en: "On-call alerts", zh: "值班通知")),
        ]
    }

    /// An app's `name`, as YAML.
    private func name(en: Localized.Template, zh: Localized.Template) -> String {
        "name: " + Localized(en: en, zh: zh).text(in: language)
    }

    private func plan(tokenLifetime: Duration, apps: [LabApp], clients: [String]) -> ClusterPlan {
        var plan = ClusterPlan()
        plan.nodes = nodes
        plan.apps = apps
        plan.clients = clients
        plan.latency = .milliseconds(40)
        plan.balancers = [.haproxy]
        plan.hasLongTimeouts = false
        plan.lifetime = tokenLifetime
        plan.overlap = min(tokenLifetime / 4, plan.overlap)
        plan.firstPort = port == 0 ? nil : UInt16(port)
        return plan
    }

    /// Supervises a node as systemd would.
    ///
    /// Streams the node's log. If the node exits, releases its lease and restarts it.
    private func supervise(_ node: LabNode, in sandbox: Sandbox) async throws {
        var shownBytes = node.log.utf8.count
        while true {
            try await Task.sleep(for: .milliseconds(100))

            let newBytes = node.log.utf8.dropFirst(shownBytes)
            shownBytes += newBytes.count
            if !newBytes.isEmpty {
                let withoutLastNewline = newBytes.dropLast()
                printAndFlush(String(decoding: withoutLastNewline, as: UTF8.self))
            }

            if !node.isRunning {
                try await restart(node, in: sandbox)
            }
        }
    }

    /// Restarts a node.
    ///
    /// Startup errors are ignored. They appear in the node's log, and `supervise` tries again.
    private func restart(_ node: LabNode, in sandbox: Sandbox) async throws {
        try writeProcessID(of: node, in: sandbox)
        show(Localized(en: "Node \(node.name) has exited. Restarting it in 3 s.", zh: "节点 \(node.name) 已退出，3 秒后重启。"))
        try? await node.release()

        try await Task.sleep(for: .seconds(3))
        try? await node.start()
        try writeProcessID(of: node, in: sandbox)
    }

    /// Updates the node's PID file.
    ///
    /// The file is empty while the node is down, so the suggested `kill` command cannot hit an unrelated process.
    private func writeProcessID(of node: LabNode, in sandbox: Sandbox) throws {
        var text = ""
        if node.isRunning, let process = node.process {
            text = String(process.processID)
        }
        try sandbox.write(text, to: "\(node.name).pid")
    }

    private func show(_ message: some Localizable) {
        printAndFlush(message.text(in: language))
    }
}
