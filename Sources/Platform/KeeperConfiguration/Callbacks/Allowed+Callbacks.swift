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
            a URL with an IP address in node.subscriber-networks. Other hosts can be set only in the configuration file
            """,
        zh: "主机为 node.subscriber-networks 范围内 IP 地址的 URL；其他主机只能写在配置文件里"
    )

    package static let singleReplier = Allowed.advice(
        en: "Only one subscriber may reply",
        zh: "只能有一个订阅方负责回复"
    )
}
