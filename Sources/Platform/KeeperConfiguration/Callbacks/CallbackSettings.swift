package import Basics

/// The settings for an app's callback URL, as entered in WeChat's console.
package struct CallbackSettings: Equatable, Sendable {
    /// The `Token` that WeChat signs its requests with.
    package var token: Secret
    /// The `EncodingAESKey` (43 characters of Base64), or nil in plain mode.
    package var aesKey: Secret?
    /// The programs that receive the callbacks.
    ///
    /// At most one of them may reply.
    package var subscribers: [Subscriber]

    package init(token: Secret, aesKey: Secret?, subscribers: [Subscriber] = []) {
        self.token = token
        self.aesKey = aesKey
        self.subscribers = subscribers
    }
}

extension CallbackSettings {
    /// The `callback` section of `App.settings(withSecrets:)`.
    func settings(withSecrets: Bool) -> JSONValue {
        var settings: [String: JSONValue] = [:]
        settings["mode"] = .text(aesKey == nil ? "plain" : "safe")
        settings["subscribers"] = .list(subscribers.map { $0.settings(in: self, withSecrets: withSecrets) })
        if withSecrets {
            settings["token"] = .text(token.reveal())
            settings["aes-key"] = aesKey.map { .text($0.reveal()) }
        }
        return .mapping(settings)
    }
}
