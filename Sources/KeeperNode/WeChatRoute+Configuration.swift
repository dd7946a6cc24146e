import Basics
package import KeeperConfiguration
package import WeChatAPI

extension WeChatRoute {
    /// The route that the `wechat` section describes.
    package convenience init(_ configuration: Configuration) throws {
        let wechat = configuration.wechat
        try self.init(
            base: HTTPURL(wechat.baseURL),
            wecom: HTTPURL(wechat.wecomURL),
            fallbacks: wechat.fallbackURLs.map { try HTTPURL($0) },
            proxy: wechat.proxy,
            caFile: wechat.ca,
            node: configuration.node.id
        )
    }
}
