/// Why a request to a callback URL was rejected.
///
/// Operators see the reason, but the caller never does.
package enum CallbackRejection: String, Error, CaseIterable, Sendable {
    /// There is no such app, or it has no `callback`.
    case unknownApp = "unknown-app"
    /// The request lacks a parameter or an envelope.
    case malformed
    case wrongSignature = "wrong-signature"

    // In the remaining cases, the request was correctly signed with the app's token.

    case notEncrypted = "not-encrypted"
    /// The request is in safe mode, but the app is in plain mode.
    case noKey = "no-key"
    case wrongKey = "wrong-key"
    case wrongReceiver = "wrong-receiver"
    /// The receiver is empty. WeCom's smart robots send such requests, but they use a different protocol.
    case noReceiver = "no-receiver"
    case wrongTime = "wrong-time"
    /// The signature was already used with a different body (plain mode only).
    case reusedSignature = "reused-signature"

    /// Whether only WeChat can cause this, rather than anyone who makes up a push or replays an old one.
    var provesSender: Bool {
        switch self {
        case .notEncrypted, .noKey, .wrongKey, .wrongReceiver, .noReceiver: true
        case .unknownApp, .malformed, .wrongSignature, .wrongTime, .reusedSignature: false
        }
    }
}
