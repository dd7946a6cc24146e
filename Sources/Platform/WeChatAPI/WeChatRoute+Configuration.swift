package import KeeperConfiguration

extension WeChatRoute {
    /// The route that the `wechat` section describes.
    package convenience init(_ configuration: Configuration) {
        let wechat = configuration.wechat
        self.init(
            base: wechat.baseURL,
            wecom: wechat.wecomURL,
            fallbacks: wechat.fallbackURLs,
            proxy: wechat.proxy,
            caFile: wechat.ca,
            node: configuration.node.id
        )
    }
}
