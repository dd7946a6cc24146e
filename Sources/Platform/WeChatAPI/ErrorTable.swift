import KeeperCore

/// Maps each errcode to an error kind and a retry policy.
///
/// Only the codes are used, because WeChat's messages differ between endpoints. For an app that has had a token, the
/// core shortens the long pauses to `Schedule.maxRenewalPause`.
///
/// - WeChat's codes: https://developers.weixin.qq.com/doc/oplatform/Return_codes/Return_code_descriptions_new.html
/// - WeCom's codes: https://developer.work.weixin.qq.com/document/path/90313
enum ErrorTable {
    struct Entry {
        let kind: WeChatError.Kind
        let reaction: Rejection.Reaction

        init(_ kind: WeChatError.Kind, _ reaction: Rejection.Reaction) {
            self.kind = kind
            self.reaction = reaction
        }
    }

    static func entry(for errcode: Int, isWeCom: Bool) -> Entry {
        let hour = Rejection.Reaction.pause(for: .seconds(3600))
        return switch errcode {
        case -1: Entry(.busy, .backOff)
        case 45011, 45033: Entry(.rateLimited, .nextMinute)
        // WeCom counts per minute and hour: https://developer.work.weixin.qq.com/document/path/90454
        case 45009 where isWeCom: Entry(.rateLimited, .nextMinute)

        // These persist until an operator fixes them, which can happen at any time.
        case 40164, 45035, 61004: Entry(.addressRejected, .slowly)
        case 60020: Entry(.addressUntrusted, .slowly)
        case 89501...89505: Entry(.approvalPending, .slowly)
        case 48002 where isWeCom: Entry(.apiForbidden, .slowly)

        // These last for a known time, or frequent retries would make them worse.
        case 40243: Entry(.secretFrozen, .pause(for: .seconds(600)))
        case 45009: Entry(.quotaExhausted, hour)
        case 50002, 50004, 50007: Entry(.accountRestricted, hour)
        case 89507: Entry(.approvalDenied, hour)
        case 89506: Entry(.approvalDenied, .pause(for: .seconds(86_400)))

        // Retrying cannot help.
        case 40001, 40091, 40125: Entry(.wrongSecret, .stop)
        case 40013, 2_000_002: Entry(.wrongAppID, .stop)
        case 48001, 48004: Entry(.apiForbidden, .stop)
        case 50003, 301_007: Entry(.accountRestricted, .stop)
        case 61003, 61009...61011, 61023, 61024: Entry(.thirdPartyPlatform, .stop)
        case 40002, 41002, 41004, 43002, 43003, 44002, 47001: Entry(.malformedRequest, .stop)

        default: Entry(.other, .slowly)
        }
    }
}
