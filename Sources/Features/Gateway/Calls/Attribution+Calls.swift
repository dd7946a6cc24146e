import Alarms
import CallLog
import HTTPServer
import KeeperConfiguration
import KeeperCore
import Localization
import WeChatAPI

extension Attribution.Details {
    /// The errcodes with which a login rejects the AppSecret.
    private static let wrongSecretErrcodes = [40_001, 40_125]

    /// Records whether a call that WeChat responded to counts as served or failed.
    mutating func judge(_ call: CallRecord, in directory: Directory) {
        let isWeCom = directory.app(id: call.app)?.tokenType == .wecom
        switch CallCategory(of: call, isWeCom: isWeCom) {
        case .success, .userError:
            break
        case .quotaExceeded where app != nil, .rateLimited where app != nil:
            // The alarm about the quota names the client that used it up, which is often not the one that fails.
            kind = nil
        case .failure where kind == .login && Self.wrongSecretErrcodes.contains(call.errcode):
            error = .wrongSecret(appid: call.app)
            error?.errcode = call.errcode
        case .failure, .quotaExceeded, .rateLimited:
            error = .rejectedByWeChat(call)
        }
    }
}
