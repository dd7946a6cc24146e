import KeeperMessages

/// Why a request to a callback URL was refused; the operator is told, and the caller never.
///
/// The raw values are labels of a metric.
enum CallbackRefusal: String, Error, CaseIterable {
    /// There is no such app, or it has no `callback`.
    case unknownApp = "unknown-app"
    /// It lacks a parameter or an envelope.
    case malformed
    case wrongSignature = "wrong-signature"

    // The following were signed with the app's token.

    case notSealed = "not-sealed"
    case wrongKey = "wrong-key"
    case wrongReceiver = "wrong-receiver"
    case wrongTime = "wrong-time"

    var message: Message {
        switch self {
        case .unknownApp: .callbackForUnknownApp
        case .malformed: .callbackMalformed
        case .wrongSignature: .callbackSignatureWrong
        case .notSealed: .callbackNotSealed
        case .wrongKey: .callbackKeyWrong
        case .wrongReceiver: .callbackReceiverWrong
        case .wrongTime: .callbackTimeWrong
        }
    }
}
