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
    mutating func recordResult(of call: CallRecord, in directory: Directory) {
        let isWeCom = directory.app(id: call.app)?.tokenType == .wecom
        switch CallCategory(of: call, isWeCom: isWeCom) {
        case .success:
            break
        case .userError:
            userError = .rejectedByWeChat(call)
        case .quotaExceeded where app != nil, .rateLimited where app != nil:
            // Do not count it. The quota alarm names the client that used up the quota, which is often another one.
            kind = nil
        case .failure where kind == .login && Self.wrongSecretErrcodes.contains(call.errcode):
            error = .wrongSecret(appid: call.app)
            error?.errcode = call.errcode
        case .failure, .quotaExceeded, .rateLimited:
            error = .rejectedByWeChat(call)
        }
    }
}
