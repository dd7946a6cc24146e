import Alarms
import Localization

/// Alarms about one client, whose id is their subject's name.
extension Alarm {
    static func clientExpiring(_ client: String, lastDay: String) -> Alarm {
        let message = Message(
            code: "client-expiring",
            severity: .warning,
            summary: Localized(
                en: "client \(client) is in use, and expires at the end of \(lastDay) (UTC)",
                zh: "客户端 \(client) 仍在使用，有效期至 \(lastDay)（UTC）"
            ),
            advice: Localized(en: "if it is needed after that, set a later date", zh: "如果之后还要使用，请延长有效期")
                + .howToChange(client: client, option: "--until")
        )
        var alarm = Alarm(message, name: client)
        alarm.reminderInterval = .seconds(86_400)
        return alarm
    }
}
