package import Alarms
package import KeeperCore
package import Localization
import Storage

/// Alarms about the call log, the usage statistics and quotas.
extension Alarm {
    /// A path exceeded WeChat's daily quota or rate limit.
    static func quotaExceeded(by call: CallRecord, isDaily: Bool, clients shares: [QuotaWatch.Share]) -> Alarm {
        let clients = shares.list
        var message: Message = isDaily ? .quotaExceeded(by: call, clients) : .calledTooOften(by: call, clients)
        message.errcode = call.errcode
        let token = CredentialID(AppID(call.app))
        var alarm = Alarm(.quotaExceeded, message: message, about: token, name: call.path, isUrgent: isDaily)
        alarm.remedy = isDaily ? "daily" : nil
        // The heaviest users are those of the whole day.
        alarm.factsSince = BeijingDay(of: call.at).startMilliseconds
        return alarm
    }

    /// The node cannot write calls or usage counts to the store.
    package static func callLogFailing(_ node: NodeName, _ error: StoreError) -> Alarm {
        var alarm = Alarm(.callLogFailing, message: .callLogFailing(on: node, because: error))
        alarm.isLogged = false
        return alarm
    }
}

extension Message {
    static func quotaExceeded(by call: CallRecord, _ clients: Localized?) -> Message {
        Message(
            code: AlarmKind.quotaExceeded.name,
            severity: .critical,
            summary: Localized(
                en: """
                    today's quota for \(call.path) is used up (errcode \(call.errcode))\
                    \(optional: clients, prefix: "; most calls came from ")
                    """,
                zh: "\(call.path) 今日额度已用完（errcode \(call.errcode)）\(optional: clients, prefix: "；调用最多的客户端：")"
            ),
            advice: Localized(
                en: """
                    suspend the client that makes too many calls, or set its limits.daily-calls; the quota resets at \
                    midnight Beijing time, and you can reset it in WeChat's console up to ten times a month
                    """,
                zh: """
                    请先暂停调用过多的客户端，或者给它设置 limits.daily-calls。\
                    额度在北京时间零点恢复；也可以到微信后台清零，每月限 10 次
                    """
            )
        )
    }

    static func calledTooOften(by call: CallRecord, _ clients: Localized?) -> Message {
        Message(
            code: AlarmKind.quotaExceeded.name,
            severity: .warning,
            summary: Localized(
                en: """
                    calls to \(call.path) exceed WeChat's rate limit (errcode \(call.errcode))\
                    \(optional: clients, prefix: "; most of today's calls came from ")
                    """,
                zh: "\(call.path) 调用频率超限（errcode \(call.errcode)）\(optional: clients, prefix: "；今日调用最多的客户端：")"
            ),
            advice: Localized(
                en: """
                    reduce that client's call rate, or set its limits.calls; WeChat lifts the block after a minute or \
                    an hour
                    """,
                zh: "请降低该客户端的调用频率，或者给它设置 limits.calls。限制一般在一分钟或一小时后自动解除"
            )
        )
    }

    /// WeChat responded to a call with an errcode or an HTTP error.
    package static func rejectedByWeChat(_ call: CallRecord) -> Message {
        let generalAdvice =
            call.errcode == 0
            ? Explanation.of(status: call.status)
            : Localized(en: "look up the errcode in WeChat's documentation", zh: "请在微信文档中查询这个错误码")
        let advice = call.explanation ?? generalAdvice
        let result = call.errcode == 0 ? "HTTP \(call.status)" : "errcode \(call.errcode)"
        var message = Message(
            code: "call-rejected",
            severity: .warning,
            summary: Localized(en: "WeChat returned \(result)", zh: "微信返回 \(result)"),
            advice: Localized(
                en: "\(advice). `wxkeeper calls --failed` lists the calls",
                zh: "\(advice)。执行 `wxkeeper calls --failed` 可查看失败的调用"
            ),
            quote: call.path
        )
        message.errcode = call.errcode == 0 ? nil : call.errcode
        return message
    }

    /// Pass nil for `node` when writing to the local log.
    package static func callLogFailing(on node: NodeName?, because error: StoreError) -> Message {
        let cause = error.message(for: feature)
        return Message(
            code: AlarmKind.callLogFailing.name,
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

    private static let feature = Localized(en: "the call log", zh: "调用记录")
}

extension [QuotaWatch.Share] {
    /// Nil if no client is known.
    fileprivate var list: Localized? {
        let shares = map { share in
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
