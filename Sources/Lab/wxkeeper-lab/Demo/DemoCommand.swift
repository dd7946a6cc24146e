import ArgumentParser
import Basics
import ClusterLab
import CurlClient
import Drills
import FoundationEssentials
import KeeperCore
import Localization

struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Run a whole cluster on this machine: nodes, Redis, HAProxy and a simulated WeChat.",
        discussion: """
            The demo prints commands for you to try, and then the nodes' logs. If you kill a node, it restarts after \
            three seconds. Press Ctrl-C to stop everything.
            """
    )

    static let appID = "wxdemoclassic00001"

    @Flag(help: "Also show the optional features: run-time clients, the gateway, callbacks and the call log.")
    var allFeatures = false

    @Option(help: "The number of nodes.")
    var nodes = 3

    @Option(
        help: """
            HAProxy's port. The nodes use port + 1, port + 2 and so on. WeChat uses port + 10, and Redis uses \
            port + 20. Specify 0 to pick free ports.
            """
    )
    var port = 2130

    @Option(help: "The token lifetime. Try 120s to watch renewals.")
    var lifetime = "2h"

    private var language: Language { Language(environment: ProcessInfo.processInfo.environment) }

    func run() async throws {
        try require("--nodes", nodes, in: 1...9)
        try require("--port", port, in: 0...65_500)
        guard let tokenLifetime = Duration(text: lifetime), (20...86_400).contains(tokenLifetime.wholeSeconds) else {
            throw ValidationError("--lifetime is \(lifetime); expected 20s to 24h")
        }
        try requirePrograms(["haproxy"])

        show(Localized(en: "Starting the cluster…", zh: "正在启动集群……"))
        _ = try await untilInterrupted {
            if allFeatures {
                try await DemoBot.run { try await runCluster(tokenLifetime: tokenLifetime, bot: $0) }
            } else {
                try await runCluster(tokenLifetime: tokenLifetime, bot: nil)
            }
        }
    }

    private func runCluster(tokenLifetime: Duration, bot: DemoBot?) async throws {
        try await Cluster.with(plan(tokenLifetime: tokenLifetime, bot: bot)) { cluster in
            for node in cluster.nodes {
                try writeProcessID(of: node, in: cluster.sandbox)
            }
            try await waitUntilGreen(cluster)
            show(try await DemoGreeting(cluster: cluster, bot: bot))
            try await cluster.nodes.concurrentMap { try await supervise($0, in: cluster.sandbox) }
        }
    }

    private func plan(tokenLifetime: Duration, bot: DemoBot?) -> ClusterPlan {
        var plan = ClusterPlan()
        plan.nodes = nodes
        plan.apps = [LabApp(Self.appID, .classic, settings: bot?.yaml ?? "")]
        plan.latency = .milliseconds(40)
        plan.balancers = [.haproxy]
        plan.hasLongTimeouts = false
        plan.lifetime = tokenLifetime
        plan.overlap = min(tokenLifetime / 4, plan.overlap)
        plan.firstPort = port == 0 ? nil : UInt16(port)
        return plan
    }

    /// Waits until the nodes have heard from each other, which can take a second after they are ready.
    private func waitUntilGreen(_ cluster: Cluster) async throws {
        for node in cluster.nodes {
            try await eventually("the console of node \(node.name) is green") {
                let status = try await node.http.get("/status")
                let upCount = status.text.ranges(of: #""state":"up""#).count
                return upCount == nodes && status["level"] == "healthy"
            }
        }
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
