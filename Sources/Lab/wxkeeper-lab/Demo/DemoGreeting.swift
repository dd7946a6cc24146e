import ClusterLab
import FoundationEssentials
import Localization
import WeChatSimulator

/// The welcome message, with the cluster's addresses and commands to try.
///
/// Without the optional features, it fits in 24 lines. A test runs the lines that are indented by four spaces.
struct DemoGreeting: Localizable {
    private let cluster: Cluster
    /// Nil unless the optional features are on.
    private let bot: DemoBot?
    /// Up to two followers, or the leader if there is only one node.
    private let reportTargets: [LabNode]
    /// The directory containing this build's `wxkeeper`, which may not be on the user's `PATH`.
    private let programFolder: String

    init(cluster: Cluster, bot: DemoBot?) async throws {
        self.cluster = cluster
        self.bot = bot
        let followers = try await cluster.followers()
        reportTargets = followers.isEmpty ? cluster.nodes : Array(followers.prefix(2))
        programFolder = URL(filePath: try Program.find("wxkeeper")).deletingLastPathComponent().path
    }

    func text(in language: Language) -> String {
        var parts = [introduction, readToken, reportToken, showFetches, killLeader, runDrill]
        if let bot {
            parts += [addClient, sendMessage, push(to: bot), showCalls]
        }
        parts.append(footer)
        return parts.map { $0.text(in: language) }.joined(separator: "\n")
    }

    private var front: String { cluster.front.url }
    private var app: String { cluster.plan.apps[0].id }

    private var introduction: Localized {
        let nodes = cluster.nodes.map { "\($0.name) \($0.http.url)" }.joined(separator: "  ")
        let setup = indented(
            """
            URL=\(front) KEY=\(cluster.plan.key)
            export WXKEEPER_URL=$URL WXKEEPER_KEY=$KEY PATH="\(programFolder):$PATH"
            api() { curl -sS -H "Authorization: Bearer $KEY" "$@"; echo; }
            """
        )
        return Localized(
            en: """
                The cluster is up. Open the console, and try these steps in another terminal.
                  console  \(front)  key: \(cluster.plan.adminKey)
                  nodes    \(verbatim: nodes)

                \(verbatim: setup)
                """,
            zh: """
                集群已就绪。请打开控制台，再另开一个终端，依次试试下面的命令。
                  控制台  \(front)  密钥：\(cluster.plan.adminKey)
                  节点    \(verbatim: nodes)

                \(verbatim: setup)
                """
        )
    }

    private var footer: Localized {
        guard bot == nil else { return Localized(en: "\nCtrl-C stops everything.", zh: "\n按 Ctrl-C 全部退出。") }
        return Localized(
            en: "\nCtrl-C stops everything. --all-features adds the gateway and callbacks.",
            zh: "\n按 Ctrl-C 全部退出。启动时加上 --all-features，还可以试用网关和回调。"
        )
    }

    // MARK: The cluster

    private var readToken: Localized {
        step(
            Localized(en: "1. Read a token, and see which node leads.", zh: "1. 读取 token，并查看哪个节点是 leader"),
            commands: "api $URL/token; api $URL/health"
        )
    }

    private var reportToken: Localized {
        let reports = reportTargets.map { #"api \#($0.http.url)/token/refresh -d "{$OLD}" &"# }.joined(separator: " ")
        return step(
            Localized(
                en: "2. Revoke it, and send the followers 30 reports. The console will warn.",
                zh: "2. 作废这个 token，再向 follower 并发上报 30 次（控制台会出现警告）"
            ),
            commands: #"""
                token() { grep -o '"access_token":"[^"]*"'; }; OLD=$(api $URL/token | token)
                api \#(cluster.wechat.url)/simulator/revoke -d '{"appid":"\#(app)"}'
                for i in $(seq \#(30 / reportTargets.count)); do \#(reports) done | token | uniq -c
                """#
        )
    }

    private var showFetches: Localized {
        let callsSinceStartup = "\(cluster.wechat.url)/simulator/calls?since=\(cluster.wechat.calls.count)"
        return step(
            Localized(en: "3. WeChat saw one fetch, from the leader.", zh: "3. 微信只收到一次获取请求，来自 leader"),
            commands: #"api '\#(callsSinceStartup)' | grep -o '"endpoint":"token"[^}]*"node":"[^"]*"'"#
        )
    }

    private var killLeader: Localized {
        step(
            Localized(
                en: "4. Kill the leader. A follower takes over, and reads go on.",
                zh: "4. 杀掉 leader：follower 接管，读取不受影响"
            ),
            commands: #"""
                LEADER=$(api $URL/health | sed 's/.*"leader":"\([^"]*\).*/\1/')
                kill -9 $(cat "\#(cluster.sandbox.path)/$LEADER.pid"); api $URL/token
                """#
        )
    }

    private var runDrill: Localized {
        step(
            Localized(
                en: "5. Once that node is back, run a drill, as you would in production.",
                zh: "5. 等该节点自动重启后做一次演练，生产环境也用这条命令"
            ),
            commands: cluster.nodes.count > 1 ? "sleep 10; wxkeeper drill" : "sleep 10; wxkeeper drill --watch 10s"
        )
    }

    // MARK: The optional features

    private var addClient: Localized {
        step(
            Localized(en: "6. Add your own program. Its key works on every node.", zh: "6. 添加自己的程序，密钥立即在所有节点生效"),
            commands: """
                export WXKEEPER_KEY=\(cluster.plan.adminKey)
                KEY=$(wxkeeper client add my-app --apps \(app) --can call)
                """
        )
    }

    private var sendMessage: Localized {
        step(
            Localized(en: "7. Send a message through the gateway, without a token.", zh: "7. 通过网关发消息，全程不接触 token"),
            commands: #"""
                api $URL/cgi-bin/message/custom/send \
                  -d '{"touser":"OPENID","msgtype":"text","text":{"content":"hello"}}'
                """#
        )
    }

    private func push(to bot: DemoBot) -> Localized {
        step(
            Localized(
                en: "8. Push a user's message as WeChat would, and get a bot's reply.",
                zh: "8. 模拟微信推送一条用户消息，收到机器人的回复"
            ),
            commands: """
                export CALLBACK_TOKEN=\(bot.accountKeys.token) CALLBACK_AES_KEY=\(bot.accountKeys.aesKey ?? "")
                wxkeeper-lab push $URL/callback/\(app) hello
                """
        )
    }

    private var showCalls: Localized {
        step(Localized(en: "9. See who called what.", zh: "9. 查看谁调用了哪些接口"), commands: "sleep 2; wxkeeper calls")
    }

    // MARK: Layout

    /// Indents shell commands, and puts the title above them as a comment.
    private func step(_ title: Localized, commands: String) -> Localized {
        let script = indented(commands)
        return Localized(en: "    # \(title)\n\(verbatim: script)", zh: "    # \(title)\n\(verbatim: script)")
    }

    private func indented(_ lines: String) -> String {
        lines.split(separator: "\n").map { "    " + $0 }.joined(separator: "\n")
    }
}
