import Alarms
import KeeperCore
package import Localization

/// Alarms about one client, whose id is their subject's name.
extension Alarm {
    static func clientExpiring(_ client: String, lastDay: String) -> Alarm {
        var alarm = Alarm(
            .clientExpiring,
            name: client,
            severity: .warning,
            summary: Localized(
                en: "client \(client) is in use, and expires at the end of \(lastDay) (UTC)",
                zh: "客户端 \(client) 将于 \(lastDay)（UTC）到期，但仍在使用"
            ),
            advice: Localized(en: "if it is needed after that, set a later date", zh: "如果之后还要使用，请延长有效期")
                + .howToChange(client: client, option: "--until")
        )
        alarm.reminderInterval = .seconds(86_400)
        return alarm.owned(by: .client(client))
    }

    /// The text has no current count, so that it is the same on every node.
    static func dailyCallsLow(_ client: String, budget: Int, percent: Int) -> Alarm {
        let message = Message(
            code: Message.dailyCallsCode,
            severity: .warning,
            summary: Localized(
                en: "client \(client) has used \(percent)% of today's calls (limits.daily-calls: \(budget))",
                zh: "客户端 \(client) 今日的调用预算已用掉 \(percent)%（limits.daily-calls: \(budget)）"
            ),
            advice: Localized(
                en: "check its calls with `wxkeeper usage --client \(client)`, and raise the limit if they are needed",
                zh: "请用 `wxkeeper usage --client \(client)` 检查它的调用，确有需要再调高预算"
            ) + .howToChange(client: client, option: "--limits")
        )
        return dailyCalls(message, client: client)
    }

    static func dailyCallsUsedUp(_ client: String, budget: Int) -> Alarm {
        var alarm = dailyCalls(.dailyCallsUsedUp(client: client, budget: budget), client: client)
        alarm.remedy = "used-up"
        return alarm
    }

    private static func dailyCalls(_ message: Message, client: String) -> Alarm {
        var alarm = Alarm(.dailyCalls, message: message, name: client, isUrgent: true).owned(by: .client(client))
        alarm.reminderInterval = .seconds(86_400)
        return alarm
    }
}

extension Message {
    /// The code of both the alarm and the error for a call over the budget.
    package static let dailyCallsCode = AlarmKind.dailyCalls.name

    static func dailyCallsHeld(client: String, budget: Int) -> Message {
        Message(
            code: "daily-calls-held",
            severity: .warning,
            summary: Localized(
                en: """
                    the call was not sent, because calls in progress hold the rest of today's budget of client \
                    \(client) (limits.daily-calls: \(budget))
                    """,
                zh: "调用未发出：客户端 \(client) 今日剩余的调用预算已被进行中的调用占用（limits.daily-calls: \(budget)）"
            ),
            advice: Localized(
                en: "retry shortly; those that cannot be sent will not count",
                zh: "请稍后重试，最终没有发出的调用不计入预算"
            )
        )
    }

    static func dailyCallsUsedUp(client: String, budget: Int) -> Message {
        Message(
            code: dailyCallsCode,
            severity: .warning,
            summary: Localized(
                en: "client \(client) has used up today's calls (limits.daily-calls: \(budget))",
                zh: "客户端 \(client) 今日的调用预算已用完（limits.daily-calls: \(budget)）"
            ),
            advice: Localized(
                en: "wait until midnight Beijing time, or raise the limit",
                zh: "请等到北京时间零点，或调高预算"
            ) + .howToChange(client: client, option: "--limits")
        )
    }
}
