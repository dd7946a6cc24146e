/// Why a request to a callback URL was refused; the operator is told, and the caller never.
///
/// The raw values are labels of a metric.
package enum CallbackRefusal: String, Error, CaseIterable, Sendable {
    /// There is no such app, or it has no `callback`.
    case unknownApp = "unknown-app"
    /// It lacks a parameter or an envelope.
    case malformed
    case wrongSignature = "wrong-signature"

    // The following were signed with the app's token.

    case notSealed = "not-sealed"
    /// It is in safe mode, and the app in plain mode.
    case noKey = "no-key"
    case wrongKey = "wrong-key"
    case wrongReceiver = "wrong-receiver"
    /// It names no account, as those of WeCom's smart robots, which use another protocol.
    case noReceiver = "no-receiver"
    case wrongTime = "wrong-time"
    /// In plain mode, its signature has come with another body before.
    case reusedSignature = "reused-signature"
}
