/// Classifies a call's result for the purpose of raising alarms.
package enum CallCategory {
    case success
    /// The failure is specific to one user and does not indicate a problem with the app.
    case userError
    /// The path's quota is used up until the day ends or an operator resets it.
    case quotaExceeded
    /// The path's per-minute or hourly rate limit was exceeded.
    case rateLimited
    case failure

    /// From WeChat's list of return codes, and its API pages for messages, logins and content checks.
    private static let userErrcodes: Set = [
        40_003, 46_004,  // No such user.
        43_004, 43_019, 50_005,  // The user does not follow the account, or is on its blacklist.
        43_101, 43_108,  // The user has not agreed to the message, or is being sent another one.
        45_015, 45_047,  // The user has been inactive too long, or the reply limit was reached.
        48_002,  // The user has turned off messages from the account.
        40_029, 40_163, 40_226, 42_003,  // The login code is wrong, used, blocked or expired.
        61_010, 87_009, 87_014,  // The user has not visited lately, has an old session, or has posted risky content.
    ]
    /// From https://developer.work.weixin.qq.com/document/path/90313.
    private static let weComUserErrcodes: Set = [
        40_003, 40_029, 40_096, 43_004, 46_004, 60_111, 81_013, 84_061, 95_001, 95_002,
    ]
    /// This path is limited to 100 calls a minute per user, rather than per app.
    private static let loginPath = "/sns/jscode2session"

    /// Classifies a call by its errcode, which WeChat and WeCom number differently.
    package init(of call: CallRecord, isWeCom: Bool) {
        guard call.hasFailed else {
            self = .success
            return
        }
        // Our own rejections reuse WeChat's errcodes, but say nothing about its quotas.
        guard call.error == nil, call.errcode != 0 else {
            self = .failure
            return
        }
        // The keyless calls under `/sns/` carry a user's own token.
        if call.client.isEmpty, call.path.hasPrefix("/sns/") {
            self = .userError
            return
        }
        let userSpecificErrcodes = isWeCom ? Self.weComUserErrcodes : Self.userErrcodes
        self =
            switch call.errcode {
            case 45_009 where isWeCom: .rateLimited
            case 45_009: .quotaExceeded
            // The mass messaging quota.
            case 45_028 where !isWeCom: .quotaExceeded
            case 45_011 where call.path == Self.loginPath: .userError
            case 45_011: .rateLimited
            case 45_033 where isWeCom: .rateLimited
            default: userSpecificErrcodes.contains(call.errcode) ? .userError : .failure
            }
    }
}
