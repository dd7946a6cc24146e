import KeeperCore

/// What each errcode means for us: its kind, and when to ask again.
///
/// Only codes count, because WeChat's texts differ between endpoints.
enum ErrorTable {
    static func entry(for errcode: Int, isWeCom: Bool) -> (kind: WeChatError.Kind, reaction: Refusal.Reaction) {
        let hour = Refusal.Reaction.pause(for: .seconds(3600))
        return switch errcode {
        case -1: (.busy, .backOff)
        case 45011, 45033: (.rateLimited, .nextMinute)
        // WeCom counts per minute and hour: https://developer.work.weixin.qq.com/document/path/90454
        case 45009 where isWeCom: (.rateLimited, .nextMinute)

        // Somebody has to act, and may do so at any time.
        case 40164, 45035, 61004: (.addressRejected, .slowly)
        case 60020: (.addressUntrusted, .slowly)
        case 89501...89505: (.approvalPending, .slowly)

        // A known time has to pass, or asking often would do harm.
        case 40243: (.secretFrozen, .pause(for: .seconds(600)))
        case 45009: (.quotaExhausted, hour)
        case 50002, 50004, 50007: (.accountRestricted, hour)
        case 89507: (.approvalDenied, hour)
        case 89506: (.approvalDenied, .pause(for: .seconds(86_400)))

        // Asking again cannot help.
        case 40001, 40091, 40125: (.wrongSecret, .stop)
        case 40013, 2_000_002: (.wrongAppID, .stop)
        case 48001, 48004: (.apiForbidden, .stop)
        case 50003, 301_007: (.accountRestricted, .stop)
        case 61003, 61009...61011, 61023, 61024: (.thirdPartyPlatform, .stop)
        case 40002, 41002, 41004, 43002, 43003, 44002, 47001: (.malformedRequest, .stop)

        default: (.other, .slowly)
        }
    }
}
