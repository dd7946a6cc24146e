package import Basics

/// What WeChat's console has been told about an app's callback URL.
package struct CallbackSettings: Equatable, Sendable {
    /// WeChat's `Token`, with which it signs.
    package var token: Secret
    /// The `EncodingAESKey`, 43 characters of Base64; nil in plain mode.
    package var aesKey: Secret?
    /// At most one of them replies.
    package var subscribers: [Subscriber]

    package init(token: Secret, aesKey: Secret?, subscribers: [Subscriber] = []) {
        self.token = token
        self.aesKey = aesKey
        self.subscribers = subscribers
    }
}
