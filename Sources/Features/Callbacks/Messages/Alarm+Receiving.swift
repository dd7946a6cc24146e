import Alarms
import Basics
import FoundationEssentials
import KeeperCore
import KeeperNode
import Localization

extension Alarm {
    /// Well below `CallbackVerifier.maxClockSkew`, and far above any error in reading the other clocks.
    private static let maxClockError = Duration.seconds(120)

    /// Returns an alarm if the node's clock differs from WeChat's, or from Redis's if it does not know WeChat's.
    static func clockWrong(on node: NodeName, at times: TimesOfDay) -> Alarm? {
        let lead = times.own.timeIntervalSince(times.best)
        let error = Duration.seconds(abs(lead).rounded())
        guard error > maxClockError else { return nil }

        let direction = lead > 0 ? Localized(en: "ahead of", zh: "快") : Localized(en: "behind", zh: "慢")
        let other = times.weChat == nil ? Localized(en: "Redis", zh: " Redis ") : Localized(en: "WeChat", zh: "微信")
        return Alarm(
            .clockWrong,
            severity: .warning,
            summary: Localized(
                en: "the clock of node \(node) is \(error) \(direction) \(other)'s",
                zh: "节点 \(node) 的系统时间比\(other)\(direction) \(error)"
            ),
            advice: Localized(
                en: "turn on NTP on that machine. If its time is right, correct that of Redis's machine",
                zh: "请为这台机器开启 NTP 同步；如果它的时间没错，请校准 Redis 所在的机器"
            )
        )
    }

    /// The latest request from WeChat was signed with keys that have been replaced.
    static func previousKeysInUse(_ app: AppID, timeLeft: Duration) -> Alarm {
        let alarm = Alarm(
            .callbackKeysOld,
            name: app.rawValue,
            severity: .warning,
            summary: Localized(
                en: "WeChat still uses the previous callback keys of app \(app), which end in \(timeLeft)",
                zh: "微信仍在使用应用 \(app) 的旧回调密钥，旧密钥将在 \(timeLeft)后失效"
            ),
            advice: saveNewKeys,
            consequence: Localized(en: "after that, its pushes are rejected and lost", zh: "失效后推送会被拒绝并丢失")
        )
        return alarm.owned(by: .app(app))
    }

    /// The previous keys have ended, and WeChat has not used the current ones yet.
    static func previousKeysEnded(_ app: AppID) -> Alarm {
        let alarm = Alarm(
            .callbackKeysOld,
            name: app.rawValue,
            isUrgent: true,
            severity: .critical,
            summary: Localized(
                en: "the previous callback keys of app \(app) have ended, and WeChat has not used the new ones yet",
                zh: "应用 \(app) 的旧回调密钥已经失效，而微信还没有用过新密钥"
            ),
            advice: saveNewKeys,
            consequence: Localized(en: "until then, its pushes are rejected and lost", zh: "在此之前，推送会被拒绝并丢失")
        )
        return alarm.owned(by: .app(app))
    }

    private static let saveNewKeys = Localized(
        en: "save the new Token and EncodingAESKey in WeChat's console",
        zh: "请到微信后台保存新的 Token 和 EncodingAESKey"
    )
}
