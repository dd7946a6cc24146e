import ArgumentParser
import Basics
import ClusterLab
import FoundationEssentials
import KeeperCore
import KeeperMessages
import WeChatSimulator

struct Demo: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Run a whole cluster on this machine: nodes, Redis, HAProxy and a simulated WeChat.",
        discussion: "Prints commands to try. A node that you kill is back after three seconds. Ctrl-C ends everything."
    )

    @Option(help: "The number of nodes.") var nodes = 3
    @Option(help: "HAProxy's port. The nodes take the next ones, WeChat +10 and Redis +20. 0 picks free ports.")
    var port = 2130
    @Option(help: "How long a token lives.") var lifetime = "120s"

    func run() async throws {
        try require("--nodes", nodes, in: 1...9)
        try require("--port", port, in: 0...65_500)
        guard let life = Duration(text: lifetime), (20...86_400).contains(life.wholeSeconds) else {
            throw ValidationError("--lifetime is \(lifetime); expected 20s to 24h")
        }
        try requirePrograms(["haproxy"])
        let plan = Cluster.Plan {
            $0.isPatient = false
            $0.apps = [
                .init(
                    "wxdemoclassic00001",
                    .classic,
                    settings: "name: \(words("Newsletter", "公众号")), tickets: [jsapi]"
                ),
                .init("wxdemostable000001", settings: "name: \(words("Shop", "商城小程序"))"),
            ]
            ($0.nodes, $0.balancers, $0.admitsOperators) = (nodes, [.haproxy], true)
            ($0.lifetime, $0.overlap) = (life, min(life / 4, $0.overlap))
            $0.firstPort = port == 0 ? nil : UInt16(port)
        }
        say(words("Starting the cluster, which takes about seven seconds…", "正在启动集群，大约需要 7 秒……"))
        _ = try await untilInterrupted {
            try await Cluster.with(plan) { cluster in
                for node in cluster.nodes { try writeProcessID(of: node, in: cluster) }
                say(greeting(cluster))
                try await cluster.nodes.concurrentMap { try await supervise($0, in: cluster) }
            }
        }
    }

    /// Does what systemd would: shows the node's log, releases its lease when it ends, and starts it again.
    private func supervise(_ node: Cluster.Node, in cluster: Cluster) async throws {
        var shown = node.log.utf8.count
        while true {
            try await Task.sleep(for: .milliseconds(100))
            let news = node.log.utf8.dropFirst(shown)
            shown += news.count
            if !news.isEmpty { say(String(decoding: news.dropLast(), as: UTF8.self)) }
            if node.isRunning { continue }
            try writeProcessID(of: node, in: cluster)
            say(words("Node \(node.name) has ended; restarting it in 3 s.", "节点 \(node.name) 已退出，3 秒后重启。"))
            try? await node.release()
            try await Task.sleep(for: .seconds(3))
            try? await node.start()
            try writeProcessID(of: node, in: cluster)
        }
    }

    /// The file is empty while the node is down, so that the printed `kill` cannot hit another process.
    private func writeProcessID(of node: Cluster.Node, in cluster: Cluster) throws {
        let process = node.isRunning ? node.process : nil
        try cluster.sandbox.write(process.map { "\($0.processID)" } ?? "", to: "\(node.name).pid")
    }

    private func greeting(_ cluster: Cluster) -> String {
        let (front, app) = (cluster.front.url, cluster.plan.apps[0].id)
        let read = "curl -s -u lab:$KEY '\(front)/token?appid=\(app)'"
        return #"""

            \#(words("The cluster is up. Tokens live for \(lifetime), so you can watch them change.", "集群已就绪。token 的有效期只有 \(lifetime)，方便观察更换过程。"))

              \#(words("status page", "状态页     "))  \#(front)  \#(words("(user lab; the password is KEY below)", "（用户名 lab，密码是下面的 KEY）"))
              \#(words("nodes      ", "节点       "))  \#(cluster.nodes.map { "\($0.name) \($0.http.url)" }.joined(separator: "  "))
              \#(words("fake WeChat", "模拟微信   "))  \#(cluster.wechat.url)
              Redis        \#(cluster.redis.url)

            \#(words("In another terminal:", "另开一个终端试试："))

                KEY=\#(cluster.plan.key)

                # \#(words("Read a token.", "读取 token"))
                \#(read)

                # \#(words("Let WeChat revoke it, then report it and get a new one.", "让微信作废这个 token，上报后拿到新的"))
                TOKEN=$(\#(read) | sed 's/.*"access_token":"\([^"]*\)".*/\1/')
                curl -s \#(cluster.wechat.url)/simulator/revoke -d '{"appid":"\#(app)"}'; sleep 2
                curl -s -u lab:$KEY \#(front)/token/refresh -d '{"appid":"\#(app)","access_token":"'$TOKEN'"}'

                # \#(words("Send a message without ever seeing a token.", "通过网关发消息，全程不接触 token"))
                curl -s -H 'Authorization: Bearer \#(cluster.plan.callerKey)' \
                  '\#(front)/cgi-bin/message/custom/send?from_appid=\#(app)' \
                  -d '{"touser":"OPENID","msgtype":"text","text":{"content":"hello"}}'

                # \#(words("Kill the leader. Reads go on.", "杀掉 leader，读取不受影响"))
                LEADER=$(curl -s \#(front)/health | sed 's/.*"leader":"\([^"]*\)".*/\1/')
                kill -9 $(cat "\#(cluster.sandbox.path)/$LEADER.pid")
                \#(read)

            \#(words("Ctrl-C ends everything. The nodes' log follows.", "按 Ctrl-C 全部退出。以下是各节点的日志。"))

            """#
    }

    private func words(_ english: String, _ chinese: String) -> String {
        Language(environment: ProcessInfo.processInfo.environment) == .chinese ? chinese : english
    }
}
