import ClusterLab
import KeeperMessages
import WeChatSimulator

/// What the demo prints once its cluster is up: the addresses, and commands to paste.
///
/// A test runs the lines that are indented by four spaces as a shell script.
struct DemoGreeting: Localizable {
    let cluster: Cluster
    /// The lifetime of a token, as the user wrote it.
    let lifetime: String

    func text(in language: Language) -> String {
        let goodbye = Localized(
            en: "Ctrl-C ends everything. The nodes' log follows.",
            zh: "按 Ctrl-C 全部退出。以下是各节点的日志。"
        )
        let steps = [introduction, readToken, reportToken, sendMessage, killLeader, goodbye]
        let paragraphs = steps.map { $0.text(in: language) }
        return "\n" + paragraphs.joined(separator: "\n\n") + "\n"
    }

    private var front: String { cluster.front.url }
    private var app: String { cluster.plan.apps[0].id }
    private var readCommand: String { "curl -s -u lab:$KEY '\(front)/token?appid=\(app)'" }

    private var introduction: Localized {
        let nodes = cluster.nodes.map { "\($0.name) \($0.http.url)" }.joined(separator: "  ")
        return Localized(
            en: """
                The cluster is up. Tokens live for \(lifetime), so you can watch them change.

                  status page  \(front)  (user lab; the password is KEY below)
                  nodes        \(verbatim: nodes)
                  fake WeChat  \(cluster.wechat.url)
                  Redis        \(cluster.redis.url)

                In another terminal:

                    KEY=\(cluster.plan.key)
                """,
            zh: """
                集群已就绪。token 的有效期只有 \(lifetime)，方便观察更换过程。

                  状态页       \(front)  （用户名 lab，密码是下面的 KEY）
                  节点         \(verbatim: nodes)
                  模拟微信     \(cluster.wechat.url)
                  Redis        \(cluster.redis.url)

                另开一个终端试试：

                    KEY=\(cluster.plan.key)
                """
        )
    }

    private var readToken: Localized {
        step(Localized(en: "Read a token.", zh: "读取 token"), commands: readCommand)
    }

    private var reportToken: Localized {
        step(
            Localized(en: "Let WeChat revoke it, then report it and get a new one.", zh: "让微信作废这个 token，上报后拿到新的"),
            commands: #"""
                TOKEN=$(\#(readCommand) | sed 's/.*"access_token":"\([^"]*\)".*/\1/')
                curl -s \#(cluster.wechat.url)/simulator/revoke -d '{"appid":"\#(app)"}'; sleep 2
                curl -s -u lab:$KEY \#(front)/token/refresh -d '{"appid":"\#(app)","access_token":"'$TOKEN'"}'
                """#
        )
    }

    private var sendMessage: Localized {
        step(
            Localized(en: "Send a message without ever seeing a token.", zh: "通过网关发消息，全程不接触 token"),
            commands: #"""
                curl -s -H 'Authorization: Bearer \#(cluster.plan.callerKey)' \
                  '\#(front)/cgi-bin/message/custom/send?from_appid=\#(app)' \
                  -d '{"touser":"OPENID","msgtype":"text","text":{"content":"hello"}}'
                """#
        )
    }

    private var killLeader: Localized {
        step(
            Localized(en: "Kill the leader. Reads go on.", zh: "杀掉 leader，读取不受影响"),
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
