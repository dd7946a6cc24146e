package import Alarms
package import KeeperCore
package import Localization
import Storage

/// Alarms about the call log, the usage statistics and failing calls.
extension Alarm {
    /// A path exceeded WeChat's daily quota or rate limit.
    package static func quotaExceeded(_ calls: FailedCalls, isDaily: Bool) -> Alarm {
        let message: Message = isDaily ? .quotaExceeded(by: calls) : .calledTooOften(by: calls)
        var alarm = Alarm(message, about: CredentialID(calls.app), name: calls.path, isUrgent: isDaily)
        alarm.remedy = isDaily ? "daily" : nil
        return alarm
    }

    /// Most of an app's calls have been failing for five minutes.
    package static func callsFailing(_ calls: FailedCalls, percent: Int) -> Alarm {
        Alarm(.callsFailing(calls, percent: percent), about: CredentialID(calls.app), isUrgent: true)
    }

    /// The node cannot write calls or usage counts to the store.
    package static func callLogFailing(_ node: NodeName, _ error: StoreError) -> Alarm {
        var alarm = Alarm(.callLogFailing(on: node, because: error))
        alarm.isLogged = false
        return alarm
    }
}

extension Message {
    static func quotaExceeded(by calls: FailedCalls) -> Message {
        let clients = calls.clientList
        return Message(
            code: "quota-exceeded",
            severity: .critical,
            summary: Localized(
                en: """
                    today's quota for \(calls.path) is used up (\(calls.cause))\
                    \(optional: clients, prefix: "; most calls came from ")
                    """,
                zh: "\(calls.path) 今日额度已用完（\(calls.cause)）\(optional: clients, prefix: "；调用最多的客户端：")"
            ),
            advice: Localized(
                en: """
                    stop the client that makes too many calls, or set its limits.calls; the quota resets at midnight \
                    Beijing time, and you can reset it in WeChat's console up to ten times a month
                    """,
                zh: """
                    请先停掉调用过多的客户端，或者给它设置 limits.calls。\
                    额度在北京时间零点恢复；也可以到微信后台清零，每月限 10 次
                    """
            )
        ).about(calls)
    }

    static func calledTooOften(by calls: FailedCalls) -> Message {
        let clients = calls.clientList
        return Message(
            code: "quota-exceeded",
            severity: .warning,
            summary: Localized(
                en: """
                    calls to \(calls.path) exceed WeChat's rate limit (\(calls.cause))\
                    \(optional: clients, prefix: "; most of today's calls came from ")
                    """,
                zh: "\(calls.path) 调用频率超限（\(calls.cause)）\(optional: clients, prefix: "；今日调用最多的客户端：")"
            ),
            advice: Localized(
                en: """
                    reduce that client's call rate, or set its limits.calls; WeChat lifts the block after a minute or \
                    an hour
                    """,
                zh: "请降低该客户端的调用频率，或者给它设置 limits.calls。限制一般在一分钟或一小时后自动解除"
            )
        ).about(calls)
    }

    static func callsFailing(_ calls: FailedCalls, percent: Int) -> Message {
        let clients = calls.clientList
        let explanation = calls.explanation
        return Message(
            code: "calls-failing",
            severity: .critical,
            summary: Localized(
                en: """
                    \(percent)% of calls failed in the last five minutes, mostly calls to \(calls.path) \
                    (\(calls.cause))\(optional: clients, prefix: "; they came from ")
                    """,
                zh: """
                    最近 5 分钟有 \(percent)% 的调用失败，主要是 \(calls.path)（\(calls.cause)）\
                    \(optional: clients, prefix: "；来自客户端：")
                    """
            ),
            advice: Localized(
                en: """
                    review the failed calls in the console or with `wxkeeper calls --failed --appid \(calls.app)`\
                    \(optional: explanation, prefix: "; cause: ")
                    """,
                zh: """
                    请在控制台的调用记录里查看失败的调用，或者执行 `wxkeeper calls --failed --appid \(calls.app)`\
                    \(optional: explanation, prefix: "。错误含义：")
                    """
            )
        ).about(calls)
    }

    /// Pass nil for `node` when writing to the local log.
    package static func callLogFailing(on node: NodeName?, because error: StoreError) -> Message {
        let cause = error.message(for: feature)
        return Message(
            code: "call-log-failing",
            severity: .warning,
            summary: Localized(
                en: "calls\(optional: node, prefix: " on node ") are being served but not recorded: \(cause)",
                zh: "\(optional: node, prefix: "节点 ", suffix: " 的")调用不受影响，但无法写入调用记录：\(cause)"
            ),
            cause: cause
        )
    }

    package static let recordingAgain = Message(
        code: "call-log-recovered",
        severity: .info,
        summary: Localized(en: "calls are being recorded again", zh: "调用记录已恢复写入")
    )

    package static func trafficUnreadable(because error: StoreError) -> Message {
        let cause = error.message(for: feature)
        return Message(
            code: "call-log-unreadable",
            severity: .warning,
            summary: Localized(en: "cannot read calls and usage: \(cause)", zh: "无法读取调用记录和用量：\(cause)"),
            cause: cause
        )
    }

    /// `example` is a valid value.
    package static func badValue(name: String, example: String) -> Message {
        Message(
            code: "bad-value",
            severity: .info,
            summary: Localized(en: "the parameter \(name) is malformed", zh: "参数 \(name) 的格式不对"),
            advice: Localized(en: "use the format \(name)=\(example)", zh: "请按 \(name)=\(example) 的格式填写")
        )
    }

    private static let feature = Localized(en: "the call log", zh: "调用记录")

    private func about(_ calls: FailedCalls) -> Message {
        guard case .errcode(let errcode) = calls.cause else { return self }
        var message = self
        message.errcode = errcode
        return message
    }
}

extension FailedCalls {
    /// Nil if no client is known.
    fileprivate var clientList: Localized? {
        let shares = clients.map { share in
            guard share.failed > 0 else {
                return Localized(en: "\(share.client) (\(share.calls))", zh: "\(share.client)（\(share.calls) 次）")
            }
            return Localized(
                en: "\(share.client) (\(share.calls), of which \(share.failed) failed)",
                zh: "\(share.client)（\(share.calls) 次，失败 \(share.failed) 次）"
            )
        }
        guard let first = shares.first else { return nil }
        return shares.dropFirst().reduce(first) { Localized(en: "\($0), \($1)", zh: "\($0)、\($1)") }
    }
}

extension FailedCalls.Cause: Localizable {
    package func text(in language: Language) -> String {
        switch self {
        case .errcode(let errcode): "errcode \(errcode)"
        case .status(let status): "HTTP \(status)"
        case .own(let code): code.text(in: language)
        }
    }
}
