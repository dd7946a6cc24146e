package import Basics
package import CurlClient
package import KeeperConfiguration
package import KeeperCore
import Synchronization

/// How to reach WeChat and WeCom: their domains, the proxy, and which domain to try first.
package final class WeChatRoute: Sendable {
    /// The service that a call is sent to.
    package enum Destination: Hashable, Sendable {
        case weChat
        case weCom
        /// An app's `base-url`, such as a private WeCom.
        case own(baseURL: String)

        package init(of app: App) {
            if let baseURL = app.baseURL {
                self = .own(baseURL: baseURL)
            } else if app.tokenType == .wecom {
                self = .weCom
            } else {
                self = .weChat
            }
        }

        /// A text that no other destination has.
        package var name: String {
            switch self {
            case .weChat: "WeChat"
            case .weCom: "WeCom"
            case .own(let baseURL): baseURL
            }
        }
    }

    /// Long enough to survive a lost SYN, which Linux resends after one second.
    ///
    /// Any longer, and the default `wechat.timeout` would leave a fallback domain too little time.
    private static let minConnectTimeout = Duration.milliseconds(1500)
    private static let pauseAfterFailedLookup = Duration.milliseconds(500)

    /// WeChat's main domain, followed by its fallbacks.
    private let domains: [HTTPURL]
    private let wecom: HTTPURL
    private let proxy: Secret?
    private let caFile: String?
    private let node: NodeName?
    /// The index in `domains` at which the next call starts.
    private let preferredIndex = Mutex(0)

    /// Creates a route that starts with `base`.
    ///
    /// - Parameters:
    ///   - base: WeChat's main domain.
    ///   - wecom: WeCom's domain, which has no fallbacks. Defaults to `base`.
    ///   - fallbacks: WeChat's other domains, in order of preference.
    ///   - proxy: The URL of an HTTP proxy, which may contain a password.
    ///   - caFile: The path of a PEM file with the certificates to trust instead of the system's.
    ///   - node: This node's name. It is sent only to a loopback address, so that a simulator can tell nodes apart.
    package init(
        base: HTTPURL,
        wecom: HTTPURL? = nil,
        fallbacks: [HTTPURL] = [],
        proxy: Secret? = nil,
        caFile: String? = nil,
        node: NodeName? = nil
    ) {
        self.domains = [base] + fallbacks
        self.wecom = wecom ?? base
        self.proxy = proxy
        self.caFile = caFile
        self.node = node
    }

    /// Sends one request, which `make` builds from a base URL and `send` transmits.
    ///
    /// This never repeats a request, because the next domain is tried only if `send` says that nothing was sent. If a
    /// domain does not respond or returns an error page, later calls start with the next one. Set `accepts4xx` if the
    /// request itself may be wrong, as a caller's may. A status below 500 then does not count against the domain.
    ///
    /// Connecting is limited by the request's `connectTimeout`, and by `connectShare` while another domain remains. A
    /// request with `patience` keeps returning to the domains that did not respond, each time on a new connection.
    package func call<Rest>(
        to destination: Destination,
        before deadline: ContinuousClock.Instant,
        accepts4xx: Bool = false,
        make: (HTTPURL) -> CurlRequest,
        send: (CurlRequest) async throws(CurlError) -> (response: CurlResponse, rest: Rest)
    ) async throws(CurlError) -> (response: CurlResponse, rest: Rest) {
        var untried = try servers(of: destination)
        while true {
            let server = untried.removeFirst()
            var request = make(server)
            prepare(&request, for: server, of: destination)
            if !untried.isEmpty {
                request.connectTimeout = min(request.connectTimeout, Self.connectShare(of: deadline - .now))
            }

            let start = ContinuousClock.now
            do {
                let (response, rest) = try await send(request)
                let isErrorPage = accepts4xx ? response.status >= 500 : response.status != 200
                if isErrorPage {
                    avoid(server)
                }
                return (response, rest)
            } catch {
                let isServerAtFault = error.contact == .failed
                // The login is the same for every domain, and the proxy may have consumed part of an upload.
                let isLoginRejected = error.cause == .proxy(status: CurlError.proxyLoginStatus)
                guard isServerAtFault, !isLoginRejected else { throw error }
                avoid(server)

                if let patience = request.patience {
                    guard patience.allowsConnecting else { throw error }
                    if Self.isSilence(error, after: .now - start) {
                        untried.append(server)
                    } else if error.cause == .name, patience.isConnectingLate {
                        // A lookup that we have joined near its end fails quickly, although DNS is still silent.
                        try? await Task.sleep(for: Self.pauseAfterFailedLookup)
                        untried.append(server)
                    }
                }
                let canTryNext = !error.wasSent && !untried.isEmpty && .now < deadline
                guard canTryNext else { throw error }
            }
        }
    }

    /// Whether an attempt to connect got no response, as opposed to a refusal.
    private static func isSilence(_ error: CurlError, after duration: Duration) -> Bool {
        guard duration >= Patience.normalConnectTime else { return false }
        switch error.cause {
        case .name, .connection: return true
        case .proxy(let status): return status >= 500
        default: return false
        }
    }

    /// How long connecting may take if time must be left for another domain, or for the response.
    static func connectShare(of timeLeft: Duration) -> Duration { max(timeLeft / 3, minConnectTimeout) }

    /// Returns one or more base URLs, in order of preference.
    ///
    /// An app with a custom server never falls back to WeChat's.
    private func servers(of destination: Destination) throws(CurlError) -> [HTTPURL] {
        switch destination {
        case .weChat:
            let first = preferredIndex.withLock { $0 }
            return Array(domains[first...] + domains[..<first])
        case .weCom:
            return [wecom]
        case .own(let baseURL):
            guard let url = try? HTTPURL(baseURL) else { throw CurlError(.request, "the app's base-url is not a URL") }
            return [url]
        }
    }

    /// Applies the route's settings to a request: the trusted certificates and the proxy.
    private func prepare(_ request: inout CurlRequest, for server: HTTPURL, of destination: Destination) {
        request.caFile = caFile

        if case .own = destination, server.address.isPrivate {
            // Bypass the proxy: it leads out of the private network, and would see the secret if there is no TLS.
            request.proxy = nil
        } else {
            request.proxy = proxy
        }

        if server.address.isLoopback {
            request.headers["X-Wxkeeper-Node"] = node?.rawValue
        }
    }

    /// Makes later calls start with the domain after `server`, until that one fails too.
    ///
    /// This does nothing unless `server` is the preferred domain, so concurrent failures advance it only once.
    private func avoid(_ server: HTTPURL) {
        preferredIndex.withLock { index in
            if domains[index] == server {
                index = (index + 1) % domains.count
            }
        }
    }
}
