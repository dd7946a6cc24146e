package import Basics

/// The `wechat` section, which says how to reach WeChat.
///
/// None of the URLs has a trailing slash.
package struct WeChatSettings: Sendable, Equatable {
    package var baseURL: HTTPURL
    package var wecomURL: HTTPURL
    /// The URLs to try in order when `baseURL` fails.
    ///
    /// A fallback stays in use until it fails too.
    package var fallbackURLs: [HTTPURL]
    /// The URL of an HTTP proxy, which may contain a password.
    package var proxy: Secret?
    /// The path of the CA file for verifying WeChat, or nil for the system's trust store.
    package var ca: String?
    /// The inactivity timeout for a gateway call to WeChat (`wechat.call-timeout`).
    ///
    /// The timeout for our own token fetches is `wechat.timeout`, which belongs to the `Schedule`.
    package var gatewayTimeout: Duration

    /// How long a stopping node waits for requests in progress, of which gateway calls take the longest.
    ///
    /// This is long enough for a call that was just sent to get a response or a 504.
    package var gatewayDrain: Duration {
        max(gatewayTimeout + .seconds(5), .seconds(30))
    }
}
