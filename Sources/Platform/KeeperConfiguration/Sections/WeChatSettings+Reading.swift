import Basics

extension WeChatSettings {
    private static let weChatServer = HTTPURL(isTLS: true, address: HostPort(host: "api.weixin.qq.com", port: 443))
    private static let weComServer = HTTPURL(isTLS: true, address: HostPort(host: "qyapi.weixin.qq.com", port: 443))
    /// Just under the 60 s timeout of many load balancers, so that the caller gets our 504.
    private static let defaultGatewayTimeout = Duration.seconds(55)
    private static let allowedGatewayTimeout = Duration.milliseconds(100) ... .seconds(600)

    /// Reads `wechat`, except for the durations that belong to the `Schedule`.
    init(_ section: ConfigNode) {
        baseURL = section.key("base-url", or: "WXKEEPER_WECHAT_BASE_URL").wechatURL() ?? Self.weChatServer

        // Assume that a server on this machine is the simulator, which also simulates WeCom.
        let defaultWeComURL = baseURL.address.isLoopback ? baseURL : Self.weComServer
        wecomURL = section.key("wecom-url").wechatURL() ?? defaultWeComURL

        fallbackURLs = section.key("fallback-urls").list(maxCount: 4).compactMap { $0.wechatURL() }
        proxy = Self.proxy(section.key("proxy", or: "WXKEEPER_WECHAT_PROXY"))
        ca = section.key("ca").certificateFile()?.path

        // To an operator, a "call" is a client's request through the gateway.
        let timeout = section.key("call-timeout").duration(in: Self.allowedGatewayTimeout)
        gatewayTimeout = timeout ?? Self.defaultGatewayTimeout
    }

    private static func proxy(_ value: ConfigNode) -> Secret? {
        guard let text = value.plainOrSecretText(.proxyURL) else { return nil }
        guard isProxyURL(text) else {
            value.reject(found: .hiddenValue, allowed: .proxyURL)
            return nil
        }
        return Secret(text)
    }

    private static func isProxyURL(_ text: String) -> Bool {
        guard text.utf8.allSatisfy(\.isVisible), let url = URLParts(text) else { return false }
        let endsAfterPort = url.path.utf8.count <= 1 && url.query == nil && url.fragment == nil
        return url.scheme == "http" && HostPort(url.hosts) != nil && endsAfterPort
    }
}

extension ConfigNode {
    /// Reads the URL of a server that will receive AppSecrets and tokens.
    func wechatURL() -> HTTPURL? {
        guard let url = baseURL(.wechatURL, where: { $0.isTLS || $0.address.isPrivate }) else { return nil }
        if url.exposesPlaintext {
            warn(.plaintextWeChat(url: url))
        }
        return url
    }
}
