import CurlClient
import Localization

/// Why a read returned no token, with one case for each remedy.
package enum ReadFailure: Sendable {
    /// The response did not come from a node.
    case balancerError(status: Int)
    case rejected(by: String, status: Int, errmsg: String?)
    case noConnection
    case connectionClosed
    case timedOut

    init(_ error: any Error) {
        guard let error = error as? CurlError, error.wasSent else {
            self = .noConnection
            return
        }
        self = error.cause == .deadline ? .timedOut : .connectionClosed
    }

    /// Whether the key has exceeded its `limits.reads`.
    var isRateLimit: Bool {
        guard case .rejected(_, status: 429, _) = self else { return false }
        return true
    }

    /// What happened, without the details that change from one read to the next.
    var summary: Localized {
        switch self {
        case .balancerError(let status):
            Localized(en: "the load balancer returned HTTP \(status)", zh: "负载均衡返回 HTTP \(status)")
        case .rejected(let node, let status, _):
            Localized(en: "node \(node) returned HTTP \(status)", zh: "节点 \(node) 返回 HTTP \(status)")
        case .noConnection:
            Localized(en: "the connection failed", zh: "无法建立连接")
        case .connectionClosed:
            Localized(en: "the connection closed without a response", zh: "没有收到响应，连接就断开了")
        case .timedOut:
            Localized(en: "the request timed out", zh: "请求超时")
        }
    }

    var advice: Localized {
        switch self {
        case .balancerError(status: 504), .timedOut:
            Localized(
                en: "a node hung or was cut off. Time out reads after 1 s at the load balancer, \(Self.checkAndRetry)",
                zh: "有节点卡住或失联。请在负载均衡上把读取超时设为 1 秒，\(Self.checkAndRetry)"
            )
        case .balancerError(status: 500...):
            Localized(
                en: "it sent them to a node that was down, or had no node left. List every node, \(Self.checkAndRetry)",
                zh: "请求被发给了已停止的节点，或者已没有可用节点。请在负载均衡上配齐所有节点，\(Self.checkAndRetry)"
            )
        case .balancerError:
            Localized(en: "check its backends, access rules and rate limits", zh: "请检查它的后端地址、访问规则和限流设置")
        case .rejected(_, status: 503, let errmsg):
            Localized(
                en: "at the load balancer, \(Self.checkAndRetry)\(optional: errmsg, prefix: ". The node's error: ")",
                zh: "请在负载均衡上\(Self.checkAndRetry)\(optional: errmsg, prefix: "。节点的报错：")"
            )
        case .rejected(_, status: 429, _):
            Localized(en: "run the drill with a key that has no limits.reads", zh: "请换一个未设置 limits.reads 的密钥来演练")
        case .rejected(_, _, let errmsg):
            Localized(
                en: "check that node's apps and clients\(optional: errmsg, prefix: ". Its error: ")",
                zh: "请检查该节点的应用和客户端配置\(optional: errmsg, prefix: "。节点的报错：")"
            )
        case .noConnection, .connectionClosed:
            Localized(
                en: """
                    either the load balancer was down, or the URL points directly at a stopped node. Use a redundant \
                    HTTP (not TCP) load balancer, \(Self.checkAndRetry)
                    """,
                zh: "可能是负载均衡自身故障，也可能是请求直接连到了已停止的节点。请使用有冗余的七层（HTTP）负载均衡，\(Self.checkAndRetry)"
            )
        }
    }

    private static let checkAndRetry = Localized(
        en: """
            add health checks on /readyz, and retry reads on another node after an error, a timeout or 503 \
            (docs/reference/load-balancers.md)
            """,
        zh: "配置 /readyz 健康检查，并在读取出错、超时或返回 503 时换节点重试（见 docs/zh/reference/load-balancers.md）"
    )
}
