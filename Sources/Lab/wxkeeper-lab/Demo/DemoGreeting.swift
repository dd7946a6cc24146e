import ClusterLab
import FoundationEssentials
import Localization
import WeChatSimulator

/// The welcome message, with the cluster's addresses and commands to try.
///
/// A test runs the lines that are indented by four spaces as a shell script.
struct DemoGreeting: Localizable {
    private let cluster: Cluster
    private let bot: DemoBot
    /// The token lifetime, as given on the command line.
    private let lifetime: String
    /// The directory containing this build's `wxkeeper`.
    ///
    /// It may not be on the user's `PATH`.
    private let programFolder: String

    init(cluster: Cluster, bot: DemoBot, lifetime: String) throws {
        self.bot = bot
        self.cluster = cluster
        self.lifetime = lifetime
        programFolder = URL(filePath: try Program.find("wxkeeper")).deletingLastPathComponent().path
    }

    func text(in language: Language) -> String {
        let footer = Localized(
            en: "Press Ctrl-C to stop everything. The nodes' logs follow.",
            zh: "按 Ctrl-C 全部退出。以下是各节点的日志。"
        )
        let steps = [
            introduction, scenario, prepareShell, findCulprit, findOldKey, addClient, readToken, reportToken,
            sendMessage, pushToBot, runDrill, killLeader, footer,
        ]
        let paragraphs = steps.map { $0.text(in: language) }
        return "\n" + paragraphs.joined(separator: "\n\n") + "\n"
    }

    private var front: String { cluster.front.url }
    private var app: String { cluster.plan.apps[0].id }
    private var readCommand: String { "curl -s -u my-app:$KEY '\(front)/token?appid=\(app)'" }

    private var introduction: Localized {
        let nodes = cluster.nodes.map { "\($0.name) \($0.http.url)" }.joined(separator: "  ")
        return Localized(
            en: """
                The cluster is up. Tokens expire after \(lifetime), so you can watch them rotate.

                  console      \(front)
                  log in with  \(cluster.plan.adminKey)  (the admin key)
                  nodes        \(verbatim: nodes)
                  fake WeChat  \(cluster.wechat.url)
                  Redis        \(cluster.redis.url)
                """,
            zh: """
                集群已就绪。token 的有效期只有 \(lifetime)，方便观察更换过程。

                  控制台       \(front)
                  登录密钥     \(cluster.plan.adminKey)  （管理员）
                  节点         \(verbatim: nodes)
                  模拟微信     \(cluster.wechat.url)
                  Redis        \(cluster.redis.url)
                """
        )
    }

    private var scenario: Localized {
        Localized(
            en: """
                The red banner in the console is intentional: one program has used up a daily quota, so another fails.
                The programs and the last 24 hours of traffic are sample data. Requests from now on are real.
                Find the program responsible in the console, or from another terminal:
                """,
            zh: """
                控制台顶部的红色告警是特意安排的：一个程序用光了当天的接口额度，导致另一个程序调用失败。
                这些程序和过去 24 小时的数据都是虚构的，启动之后的请求则是真实发出的。
                可以在控制台里查出是哪个程序，也可以另开一个终端试试：
                """
        )
    }

    private var prepareShell: Localized {
        step(
            Localized(en: "Point the commands at the demo.", zh: "让命令连接演示集群"),
            commands: """
                export PATH="\(programFolder):$PATH"
                export WXKEEPER_URL=\(front) WXKEEPER_KEY=\(cluster.plan.adminKey)
                """
        )
    }

    private var findCulprit: Localized {
        step(
            Localized(en: "Which calls are failing, and which client used up the quota?", zh: "哪些调用失败了？额度是谁用光的？"),
            commands: """
                wxkeeper calls --failed --limit 10
                wxkeeper usage --appid \(app)
                """
        )
    }

    private var findOldKey: Localized {
        let client = DemoProgram.crm.client
        return step(
            Localized(
                en: "The client \(client) has a new key. Which machine still uses the old one?",
                zh: "客户端 \(client) 已经换了密钥，哪台机器还在用旧的？"
            ),
            commands: "wxkeeper client list"
        )
    }

    private var addClient: Localized {
        step(
            Localized(en: "Add your own program. Its key works on every node immediately.", zh: "添加自己的程序，密钥立即在所有节点生效"),
            commands: "KEY=$(wxkeeper client add my-app --apps \(app) --can read refresh call)"
        )
    }

    private var readToken: Localized {
        step(Localized(en: "Read a token.", zh: "读取 token"), commands: readCommand)
    }

    private var reportToken: Localized {
        step(
            Localized(en: "Make WeChat revoke it, then report it and get a new one.", zh: "让微信作废这个 token，上报后拿到新的"),
            commands: #"""
                TOKEN=$(\#(readCommand) | sed 's/.*"access_token":"\([^"]*\)".*/\1/')
                curl -s \#(cluster.wechat.url)/simulator/revoke -d '{"appid":"\#(app)"}'; sleep 2
                curl -s -u my-app:$KEY \#(front)/token/refresh -d '{"appid":"\#(app)","access_token":"'$TOKEN'"}'
                """#
        )
    }

    private var sendMessage: Localized {
        step(
            Localized(en: "Send a message without ever seeing a token.", zh: "通过网关发消息，全程不接触 token"),
            commands: #"""
                curl -s -H "Authorization: Bearer $KEY" \
                  '\#(front)/cgi-bin/message/custom/send?from_appid=\#(app)' \
                  -d '{"touser":"OPENID","msgtype":"text","text":{"content":"hello"}}'
                """#
        )
    }

    private var pushToBot: Localized {
        step(
            Localized(
                en: "Push a user's message as WeChat would, and get the bot's reply.",
                zh: "模拟微信推送一条用户消息，收到机器人的回复"
            ),
            commands: """
                export CALLBACK_TOKEN=\(bot.accountKeys.token) CALLBACK_AES_KEY=\(bot.accountKeys.aesKey ?? "")
                wxkeeper-lab push \(bot.callbackURL(in: cluster)) hello
                """
        )
    }

    private var runDrill: Localized {
        step(
            Localized(en: "Run a 20-second drill, as you would in production.", zh: "做一次演练（约 20 秒），生产环境也用这条命令"),
            commands: cluster.nodes.count > 1 ? "wxkeeper drill" : "wxkeeper drill --watch 10s"
        )
    }

    private var killLeader: Localized {
        step(
            Localized(en: "Kill the leader. Reads are not affected.", zh: "杀掉 leader，读取不受影响"),
            commands: #"""
                LEADER=$(curl -s \#(front)/health | sed 's/.*"leader":"\([^"]*\)".*/\1/')
                kill -9 $(cat "\#(cluster.sandbox.path)/$LEADER.pid")
                \#(readCommand)
                """#
        )
    }

    /// Indents shell commands, and puts the title above them as a comment.
    private func step(_ title: Localized, commands: String) -> Localized {
        let script = commands.split(separator: "\n").map { "    " + $0 }.joined(separator: "\n")
        return Localized(en: "    # \(title)\n\(verbatim: script)", zh: "    # \(title)\n\(verbatim: script)")
    }
}
