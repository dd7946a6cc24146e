import Basics

extension CallbackSettings {
    /// The shortest `Token` that WeChat's console accepts.
    static let minTokenLength = 3
    private static let aesKeyLength = 43

    /// The values of `mode`, as in WeChat's console.
    ///
    /// In compatible mode, we read only the encrypted part of a push.
    enum Mode: String, CaseIterable {
        case safe, compatible, plain
    }

    /// Reads an app's `callback`, or returns nil if it is omitted or invalid.
    init?(_ section: ConfigNode, of app: App) {
        // A blank `callback:` is an error. It does not turn callbacks off.
        let isOn = section.isPresent
        let token = section.key("token").required(if: isOn).secret(minLength: Self.minTokenLength)

        let mode = section.key("mode")
        let isPlain = mode.choice(of: app.kind == .wecom ? [.safe] : Mode.allCases) == .plain
        var aesKey: Secret?
        if isPlain {
            mode.warn(.plainCallbacks)
            section.key("aes-key").forbid(requiring: "mode: safe | compatible")
        } else {
            aesKey = Self.aesKey(section.key("aes-key").required(if: isOn))
        }

        self.init(token: token ?? Secret(""), aesKey: aesKey)
        subscribers = Subscriber.all(in: section.key("subscribers"), of: app, inheriting: self)
        guard token != nil, isPlain || aesKey != nil else { return nil }
    }

    static func aesKey(_ value: ConfigNode) -> Secret? {
        guard let key = value.secret(minLength: 1) else { return nil }
        let bytes = key.reveal().utf8
        let isBase64 = bytes.allSatisfy { $0.isAlphanumeric || "+/".utf8.contains($0) }
        guard bytes.count == aesKeyLength, isBase64 else {
            value.reject(found: .secret(length: bytes.count), allowed: .aesKey(length: aesKeyLength))
            return nil
        }
        return key
    }
}
