import Basics
import KeeperCore
import Localization

extension Message {
    private static let maxNamedPrograms = 5

    /// Says whose requests are failing, and quotes the cause and the advice of the first in the group.
    static func requestsFailing(_ group: [FailingSeries]) -> Message {
        let first = group[0]
        let cause = first.cause.summary
        let isOneQuote = group.allSatisfy { $0.cause.quote == first.cause.quote }
        let kinds = group.map(\.series.kind.noun).withoutDuplicates
        let programs = list(group.map(\.label).withoutDuplicates)
        let failed = group.map(\.streak.failed).reduce(0, +)
        let total = group.map(\.streak.served).reduce(failed, +)

        return Message(
            code: AlarmKind.requestsFailing.name,
            severity: first.series.canPage ? .critical : .warning,
            summary: Localized(
                en: "\(list: kinds) are failing for \(programs), \(failed) of the last \(total): \(cause)",
                zh: "\(list: kinds)持续失败，涉及\(programs)，最近 \(total) 次中失败 \(failed) 次：\(cause)"
            ),
            advice: Localized(
                en: "if no other problem explains it, correct the program's request",
                zh: "如果不是其他故障引起的，请修正该程序的请求"
            ),
            consequence: first.series.program.hint,
            quote: isOneQuote ? first.cause.quote : nil,
            cause: first.cause
        )
    }

    private static func list(_ labels: [Localized]) -> Localized {
        let others = labels.prefix(maxNamedPrograms).dropFirst()
        let named = others.reduce(labels[0]) { Localized(en: "\($0), \($1)", zh: "\($0)、\($1)") }
        guard labels.count > maxNamedPrograms else { return named }
        return Localized(
            en: "\(named) and \(labels.count - maxNamedPrograms) more",
            zh: "\(named) 等 \(labels.count) 项"
        )
    }
}

extension FailingSeries {
    /// The program, and which of its requests fail.
    fileprivate var label: Localized {
        let app = series.app == OutcomeSeries.unknownApp ? nil : series.app
        let name = series.program.name
        return Localized(
            en: "\(name)\(optional: app, prefix: " (", suffix: ")")\(optional: node, prefix: " on node ")",
            zh: "\(optional: node, prefix: "节点 ", suffix: " 上的")\(name)\(optional: app, prefix: "（", suffix: "）")"
        )
    }
}

extension OutcomeSeries.Program {
    fileprivate var name: Localized {
        switch self {
        case .client(let id):
            Localized(en: "client \(id)", zh: "客户端 \(id)")
        case .keyless(let address), .rejectedKey(let address, _), .unauthenticated(let address):
            Localized(en: "a program at \(address)", zh: "来自 \(address) 的程序")
        case .subscriber(let id):
            Localized(en: "subscriber \(id)", zh: "订阅方 \(id)")
        case .weChat:
            Localized(en: "the callback URL", zh: "回调 URL")
        }
    }

    fileprivate var hint: Localized? {
        switch self {
        case .client, .subscriber, .weChat: nil
        case .keyless, .rejectedKey, .unauthenticated:
            Localized(
                en: "if the address is your load balancer's, add it to node.trusted-proxies to see the program's own",
                zh: "如果显示的是负载均衡的地址，把它加入 node.trusted-proxies 即可看到程序的真实地址"
            )
        }
    }
}

extension OutcomeSeries.Kind {
    fileprivate var noun: Localized {
        switch self {
        case .token: Localized(en: "token reads", zh: "token 读取")
        case .ticket: Localized(en: "ticket and signature requests", zh: "ticket 和签名请求")
        case .report: Localized(en: "token reports", zh: "token 上报")
        case .call: Localized(en: "calls", zh: "接口调用")
        case .login: Localized(en: "logins", zh: "用户登录")
        case .pull: Localized(en: "event pulls", zh: "事件拉取")
        case .push: Localized(en: "pushes", zh: "消息推送")
        case .reply: Localized(en: "replies", zh: "被动回复")
        case .scrape: Localized(en: "metrics scrapes", zh: "指标采集")
        case .other: Localized(en: "requests", zh: "请求")
        }
    }
}
