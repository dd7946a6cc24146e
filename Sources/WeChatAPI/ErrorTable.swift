import KeeperCore

/// What each errcode means for us: its row in the message table, and when to ask again.
///
/// Only codes count, because WeChat's texts differ between endpoints.
enum ErrorTable {
    static func entry(for errcode: Int, isWeCom: Bool) -> (message: String, reaction: Refusal.Reaction) {
        let hour = Refusal.Reaction.pause(for: .seconds(3600))
        return switch errcode {
        case -1: ("wechat-busy", .backOff)
        case 45011, 45033: ("wechat-rate", .nextMinute)
        // WeCom counts per minute and hour: https://developer.work.weixin.qq.com/document/path/90454
        case 45009 where isWeCom: ("wechat-rate", .nextMinute)

        // Somebody has to act, and may do so at any time.
        case 40164, 45035, 61004: ("address-refused", .slowly)
        case 60020: ("address-refused.wecom", .slowly)
        case 89501...89505: ("admin-pending", .slowly)

        // A known time has to pass, or asking often would do harm.
        case 40243: ("secret-frozen", .pause(for: .seconds(600)))
        case 45009: ("wechat-quota", hour)
        case 50002, 50004, 50007: ("account-restricted", hour)
        case 89507: ("admin-refused", hour)
        case 89506: ("admin-refused", .pause(for: .seconds(86_400)))

        // Asking again cannot help.
        case 40001, 40091, 40125: ("wrong-secret", .stop)
        case 40013, 2_000_002: ("wrong-appid", .stop)
        case 48001, 48004: ("api-forbidden", .stop)
        case 50003, 301_007: ("account-restricted", .stop)
        case 61003, 61009...61011, 61023, 61024: ("third-party-platform", .stop)
        case 40002, 41002, 41004, 43002, 43003, 44002, 47001: ("wechat-malformed", .stop)

        default: ("wechat-refused", .slowly)
        }
    }
}
