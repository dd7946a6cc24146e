package import Basics

/// The section `wechat`: how to reach WeChat.
///
/// No URL has a trailing slash.
package struct WeChatSettings: Sendable, Equatable {
    package var baseURL: HTTPURL
    package var wecomURL: HTTPURL
    /// Tried in this order when `baseURL` fails; the one that works stays in use until it fails too.
    package var fallbackURLs: [HTTPURL]
    /// The URL of an HTTP proxy, which may contain a password.
    package var proxy: Secret?
    /// The path of the authorities for WeChat's certificate; nil means the system's.
    package var ca: String?
    /// How long WeChat may be silent during a call that the gateway passes on; its key is `wechat.call-timeout`.
    ///
    /// The time for our own calls, which fetch tokens, is `wechat.timeout` and belongs to the `Schedule`.
    package var gatewayTimeout: Duration

    /// How long a stopping node waits for gateway calls; enough for one that was just sent to get its answer or a 504.
    package var gatewayDrain: Duration {
        max(gatewayTimeout + .seconds(5), .seconds(30))
    }
}
