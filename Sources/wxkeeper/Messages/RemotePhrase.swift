package import Localization

/// The output of the commands that call a running node over HTTP.
package enum RemotePhrase {
    package static let noKey = Localized(
        en: "no client key: use --key-file or set WXKEEPER_KEY",
        zh: "缺少客户端密钥：请使用 --key-file 或设置 WXKEEPER_KEY"
    )

    package static func notLocalNode(url: String, stateDirectory: String) -> Localized {
        Localized(
            en: """
                no client key for \(url): the keys in \(stateDirectory) are sent only to the node that is running with \
                that directory. Correct --url, use --key-file or set WXKEEPER_KEY
                """,
            zh: """
                缺少访问 \(url) 的密钥：\(stateDirectory) 里的密钥只会发给正在使用该目录的节点。\
                请检查 --url，或使用 --key-file、设置 WXKEEPER_KEY
                """
        )
    }

    package static func unreachable(url: String, reason: String) -> Localized {
        Localized(
            en: "cannot reach \(url): \(reason); start the node, or correct --url. If the node uses TLS, use https://",
            zh: "无法连接 \(url)：\(reason)；请确认节点已启动、--url 正确。节点启用了 TLS 时要用 https://"
        )
    }

    package static func noResponse(url: String, reason: String) -> Localized {
        Localized(
            en: """
                no response from \(url): \(reason). A change may have been carried out, so check before you try \
                again. If this keeps happening, check --url: a node with TLS needs https://
                """,
            zh: """
                \(url) 没有响应：\(reason)。修改类操作可能已经生效，请先确认再重试。\
                如果一直如此，请检查 --url：节点启用了 TLS 时要用 https://
                """
        )
    }

    package static func tlsFailed(url: String, reason: String) -> Localized {
        Localized(
            en: """
                the TLS handshake with \(url) failed: \(reason). For a private CA, use --ca-file or set \
                WXKEEPER_CA_FILE. The certificate must list the URL's host, and a port without TLS needs http://
                """,
            zh: """
                与 \(url) 的 TLS 握手失败：\(reason)。自建 CA 请使用 --ca-file 或设置 WXKEEPER_CA_FILE；\
                证书必须包含 URL 里的主机；端口没有启用 TLS 时请用 http://
                """
        )
    }

    package static func noNodeBehindBalancer(status: Int) -> Localized {
        Localized(
            en: """
                HTTP \(status): the load balancer got no response from a node. Check its log, and that the nodes are \
                running. If they have node.tls, the load balancer must connect with TLS and trust their CA
                """,
            zh: """
                HTTP \(status)：负载均衡没有收到节点的响应。请查看负载均衡的日志，并确认节点已启动。\
                节点配置了 node.tls 时，负载均衡也要用 TLS 连接节点，并信任签发证书的 CA
                """
        )
    }

    package static let unexpectedResponse = Localized(
        en: "unexpected response; is --url a wxkeeper node?",
        zh: "无法识别的响应，请确认 --url 指向 wxkeeper 节点"
    )

    // MARK: refresh and step-down

    package static let newToken = Localized(en: "Fetched a new token", zh: "已获取新 token")
    package static let sameToken = Localized(en: "WeChat returned the same token", zh: "微信返回的仍是原来的 token")

    package static func refreshResult(_ outcome: Localized, secondsLeft: Int) -> Localized {
        Localized(en: "\(outcome). Programs may use it for \(secondsLeft) s.", zh: "\(outcome)，\(secondsLeft) 秒内可用。")
    }

    package static func tookOver(node: String, milliseconds: Int) -> Localized {
        Localized(
            en: "Node \(node) took over in \(milliseconds) ms.",
            zh: "节点 \(node) 已接管，用时 \(milliseconds) 毫秒。"
        )
    }

    // MARK: alarm test

    package static func testAlarmSent(node: String, response: String) -> Localized {
        Localized(
            en: "Node \(node) sent a test alarm. Webhook response: \(response)",
            zh: "节点 \(node) 已发送测试告警，webhook 返回：\(response)"
        )
    }

    // MARK: status

    package static let problemLabel = Localized(en: "PROBLEM: ", zh: "故障：")
    package static let warningLabel = Localized(en: "Warning: ", zh: "注意：")
    package static let appsLabel = Localized(en: "Apps: ", zh: "应用：")
    package static let adviceLabel = Localized(en: "What to do: ", zh: "处理方法：")

    package static let nodeColumns = [
        Localized(en: "NODE", zh: "节点"),
        Localized(en: "ROLE", zh: "角色"),
        Localized(en: "FAULTS", zh: "故障"),
        Localized(en: "ADDRESS", zh: "地址"),
        Localized(en: "VERSION", zh: "版本"),
        Localized(en: "CONFIGURATION", zh: "配置指纹"),
        Localized(en: "STARTED", zh: "启动时间"),
        Localized(en: "RELOADED", zh: "上次重新加载"),
        Localized(en: "LAST FETCH", zh: "上次请求微信"),
    ]

    package static let tokenIsInvalid = Localized(
        en:
            "this token is invalid or may have expired, and has not been replaced yet; try again, or see `wxkeeper status`",
        zh: "这个 token 已失效或可能已过期，尚未换新。请稍后重试，或查看 `wxkeeper status`"
    )

    package static let newTicket = Localized(en: "Fetched a new ticket.", zh: "已获取新的 ticket。")
    package static let sameTicket = Localized(
        en: "WeChat returned the same ticket, so it is still valid.",
        zh: "微信返回的仍是原来的 ticket，说明它依然有效。"
    )

    package static let leader = Localized(verbatim: "leader")
    package static let follower = Localized(verbatim: "follower")

    package static let appColumns = [
        Localized(en: "APP", zh: "应用"),
        Localized(en: "API", zh: "接口"),
        Localized(en: "STATE", zh: "状态"),
        Localized(en: "EXPIRES IN", zh: "剩余有效期"),
        Localized(en: "NEXT CALL", zh: "距下次调用"),
    ]

    package static let tokenHealthy = Localized(en: "ok", zh: "正常")
    package static let tokenInDoubt = Localized(en: "in doubt", zh: "待确认")
    package static let tokenUnchecked = Localized(en: "check failed", zh: "校验失败")
    package static let tokenFailing = Localized(en: "renewal failed", zh: "刷新失败")
    package static let tokenMissing = Localized(en: "missing", zh: "不可用")

    package static func moreRows(count: Int) -> Localized {
        Localized(en: "… and \(count) more", zh: "……还有 \(count) 项")
    }

    // MARK: history

    package static let sinceRule = Localized(
        en: "a duration such as 2h or 7d, a day such as 2027-01-31, or a time such as 2027-01-31T08:00:00+08:00",
        zh: "时长（如 2h、7d）、日期（如 2027-01-31）或时间（如 2027-01-31T08:00:00+08:00）"
    )

    package static let historyColumns = [
        Localized(en: "TIME", zh: "时间"),
        Localized(en: "NODE", zh: "节点"),
        Localized(en: "APP", zh: "应用"),
        Localized(en: "CLIENT", zh: "客户端"),
        Localized(en: "ADDRESS", zh: "来源地址"),
        Localized(en: "EVENT", zh: "事件"),
    ]

    /// Combines a summary and a reason that the node has already translated.
    package static func historyEvent(_ summary: String, reason: String?) -> Localized {
        guard let reason else { return Localized(verbatim: summary) }
        return Localized(
            en: "\(verbatim: summary) (\(verbatim: reason))",
            zh: "\(verbatim: summary)（\(verbatim: reason)）"
        )
    }
}
