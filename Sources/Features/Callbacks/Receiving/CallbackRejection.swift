/// Why a request to a callback URL was rejected.
///
/// Operators see the reason, but the caller never does.
package enum CallbackRejection: Error, Sendable {
    /// There is no such app, or it has no `callback`.
    case unknownApp
    /// The request lacks a parameter or an envelope.
    case malformed
    case wrongSignature

    // In the remaining cases, the request was correctly signed with the app's token.

    case notEncrypted
    /// The request is in safe mode, but the app is in plain mode.
    case noKey
    case wrongKey
    case wrongReceiver
    /// The receiver is empty. WeCom's smart robots send such requests, but they use a different protocol.
    case noReceiver
    case wrongTime
    /// The signature was already used with a different body (plain mode only).
    case reusedSignature

    /// Whether this takes a valid, recent signature, so that a made-up or old push cannot cause it.
    var provesSender: Bool {
        switch self {
        case .notEncrypted, .noKey, .wrongKey, .wrongReceiver, .noReceiver: true
        case .unknownApp, .malformed, .wrongSignature, .wrongTime, .reusedSignature: false
        }
    }
}
