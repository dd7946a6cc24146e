extension Message {
    // MARK: For the caller

    package static let callbackRefused = Message(
        code: "callback.refused",
        severity: .info,
        summary: Localized(en: "the callback was refused", zh: "回调请求被拒绝"),
        advice: Localized(en: "if this is your account, the node's log says why", zh: "如果这是你的账号，请在节点日志里查看原因")
    )

    package static let callbacksBusy = Message(
        code: "callback.busy",
        severity: .info,
        summary: Localized(en: "too many callbacks are arriving at once", zh: "同时到达的回调过多")
    )

    // MARK: For the log

    package static let callbackURLChecked = Message(
        code: "callback.checked",
        severity: .info,
        summary: Localized(en: "answered WeChat's check of the callback URL", zh: "已响应微信对回调 URL 的验证")
    )

    package static let callbackForUnknownApp = Message(
        code: "callback.unknown-app",
        severity: .warning,
        summary: Localized(
            en: "refused a callback for an app that takes none",
            zh: "拒绝了一次回调：应用不存在，或没有配置 callback"
        ),
        advice: Localized(
            en: "end the URL with the app's appid as it is configured here, and give the app a callback section",
            zh: "请确认 URL 末尾是本服务里配置的 appid，并为该应用配置 callback"
        )
    )

    package static let callbackMalformed = Message(
        code: "callback.malformed",
        severity: .warning,
        summary: Localized(en: "refused a callback that does not have WeChat's form", zh: "拒绝了一次回调：格式与微信的请求不符"),
        advice: Localized(
            en: "if WeChat sent it, check the app's kind, and that no proxy drops the query or changes the body",
            zh: "如果确实来自微信，请检查应用的 kind，并确认代理没有丢掉 URL 参数或改动请求体"
        )
    )

    package static let callbackSignatureWrong = Message(
        code: "callback.wrong-signature",
        severity: .warning,
        summary: Localized(en: "refused a callback with a wrong signature", zh: "拒绝了一次回调：签名错误"),
        advice: Localized(
            en: "if WeChat sent it, make callback.token the same as the Token in its console",
            zh: "如果确实来自微信，请把 callback.token 改成与微信后台的 Token 一致"
        )
    )

    package static let callbackNotSealed = Message(
        code: "callback.not-sealed",
        severity: .warning,
        summary: Localized(
            en: "refused a callback that is not encrypted, although the app has an aes-key",
            zh: "拒绝了一次回调：应用配置了 aes-key，但消息未加密"
        ),
        advice: Localized(en: "choose safe mode in WeChat's console", zh: "请在微信后台把消息加密方式改为安全模式")
    )

    package static let callbackKeyWrong = Message(
        code: "callback.wrong-key",
        severity: .warning,
        summary: Localized(
            en: "refused a callback that is signed correctly, but cannot be decrypted",
            zh: "拒绝了一次回调：签名正确，但无法解密"
        ),
        advice: Localized(
            en: "make callback.aes-key the same as the EncodingAESKey in WeChat's console",
            zh: "请把 callback.aes-key 改成与微信后台的 EncodingAESKey 一致"
        )
    )

    package static let callbackReceiverWrong = Message(
        code: "callback.wrong-receiver",
        severity: .warning,
        summary: Localized(en: "refused a callback that is meant for another account", zh: "拒绝了一次回调：消息属于另一个账号"),
        advice: Localized(
            en: "give each account its own URL; for WeCom, check the app's corpid",
            zh: "每个账号要使用各自的 URL；企业微信请核对应用的 corpid"
        )
    )

    package static let callbackTimeWrong = Message(
        code: "callback.wrong-time",
        severity: .warning,
        summary: Localized(
            en: "refused a callback whose timestamp is too old, or in the future",
            zh: "拒绝了一次回调：时间戳过旧或超前"
        ),
        advice: Localized(
            en: "check this machine's clock; if that is right, somebody has sent a captured push again",
            zh: "请检查本机时间；如果时间准确，说明有人在重放截获的推送"
        )
    )
}
