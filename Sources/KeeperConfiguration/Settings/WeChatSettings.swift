package import Basics

/// The section `wechat`: how to reach WeChat.
///
/// No URL has a trailing slash.
package struct WeChatSettings: Sendable, Equatable {
    package var baseURL: String
    package var wecomURL: String
    /// Tried in this order when `baseURL` is unreachable.
    package var fallbackURLs: [String]
    /// The URL of an HTTP proxy, which may contain a password.
    package var proxy: Secret?
    /// The path of the authorities for WeChat's certificate; nil means the system's.
    package var ca: String?
    /// `call-timeout`: how long WeChat may be silent during a call that the gateway passes on.
    package var gatewayTimeout: Duration

    /// How long a stopping node waits for gateway calls; enough for one that was just sent to get its answer or a 504.
    package var gatewayDrain: Duration {
        max(gatewayTimeout + .seconds(5), .seconds(30))
    }
}
