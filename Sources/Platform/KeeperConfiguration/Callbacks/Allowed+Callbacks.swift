import Localization

extension Allowed {
    package static func aesKey(length: Int) -> Allowed {
        Allowed(
            en: "the EncodingAESKey from WeChat's console (\(length) letters and digits)",
            zh: "微信后台的 EncodingAESKey，由 \(length) 位字母和数字组成"
        )
    }

    package static let subscriberURL = Allowed(
        en: "an http:// or https:// URL, unless the subscriber has a client instead",
        zh: "http:// 或 https:// 开头的 URL；也可以改填 client"
    )

    package static let addressInSubscriberNetworks = Allowed(
        en: """
            a URL whose host is in node.subscriber-networks or WXKEEPER_SUBSCRIBER_NETWORKS. Loopback and \
            link-local addresses must be listed there explicitly (\(Localized.keepPrivateRanges))
            """,
        zh: """
            主机地址在 node.subscriber-networks（或 WXKEEPER_SUBSCRIBER_NETWORKS）范围内的 URL。\
            本机和链路本地地址必须单独列出（\(Localized.keepPrivateRanges)）
            """
    )

    package static let singleReplier = Allowed.advice(
        en: "Only one subscriber may reply",
        zh: "只能有一个订阅方负责回复"
    )
}
