package import Basics
package import CurlClient
package import KeeperCore
import Synchronization

/// The way to WeChat and WeCom: their domains, the proxy, and which domain answered last.
package final class WeChatRoute: Sendable {
    /// Whose servers a call goes to.
    package enum Destination: Equatable, Sendable {
        case weChat
        case weCom
        /// An app's `base-url`, such as a private WeCom.
        case own(baseURL: String)

        package init(of app: App) {
            if let baseURL = app.baseURL {
                self = .own(baseURL: baseURL)
            } else {
                self = app.tokenType == .wecom ? .weCom : .weChat
            }
        }

        fileprivate var isOwn: Bool { self != .weChat && self != .weCom }
    }

    private let domains: [HTTPURL]
    private let wecom: HTTPURL
    private let proxy: Secret?
    private let caFile: String?
    private let node: NodeName?
    private let preferred = Mutex(0)

    /// Describes the way; `wecom` defaults to `base`, and `node` is told only to a simulator on loopback.
    package init(
        base: HTTPURL,
        wecom: HTTPURL? = nil,
        fallbacks: [HTTPURL] = [],
        proxy: Secret? = nil,
        caFile: String? = nil,
        node: NodeName? = nil
    ) {
        (domains, self.wecom) = ([base] + fallbacks, wecom ?? base)
        (self.proxy, self.caFile, self.node) = (proxy, caFile, node)
    }

    /// Sends one request, which `make` builds from a base URL, and lets `finish` read the response.
    ///
    /// The next domain is tried only if no connection was made. After no answer or an error page, the next call starts
    /// with another domain. If the request `isRelayed`, a status below 500 is its caller's doing and no error page.
    package func call(
        to destination: Destination,
        with client: CurlClient,
        before deadline: ContinuousClock.Instant,
        isRelayed: Bool = false,
        make: (HTTPURL) -> CurlRequest,
        finish: (CurlStream) async throws(CurlError) -> CurlResponse
    ) async throws(CurlError) -> (response: CurlResponse, stream: CurlStream) {
        var untried = try servers(of: destination)
        while true {
            let domain = untried.removeFirst()
            var request = make(domain)
            request.caFile = caFile
            // The proxy leads out of the network, and would see the secret in a plain request.
            let isInHouse = destination.isOwn && domain.address.isPrivate
            request.proxy = isInHouse ? nil : proxy
            // Leave time for the response and for other domains, but allow for one lost packet.
            request.connectTimeout = min(request.connectTimeout, max(.seconds(1), (deadline - .now) / 3))
            if domain.address.isLoopback { request.headers["X-Wxkeeper-Node"] = node?.rawValue }
            do {
                let stream = try await client.open(request, before: deadline)
                let response = try await finish(stream)
                if isRelayed ? response.status >= 500 : response.status != 200 { avoid(domain) }
                return (response, stream)
            } catch {
                guard error.contact == .failed else { throw error }
                avoid(domain)
                if error.wasSent || untried.isEmpty || .now >= deadline { throw error }
            }
        }
    }

    /// In the order in which to try them; an app with a server of its own never falls back to WeChat's.
    private func servers(of destination: Destination) throws(CurlError) -> [HTTPURL] {
        if case .own(let own) = destination {
            guard let url = try? HTTPURL(own) else { throw CurlError(.request, "the app's base-url is not a URL") }
            return [url]
        }
        if destination == .weCom { return [wecom] }
        let first = preferred.withLock { $0 }
        return Array(domains[first...] + domains[..<first])
    }

    private func avoid(_ domain: HTTPURL) {
        preferred.withLock { if domains[$0] == domain { $0 = ($0 + 1) % domains.count } }
    }
}

extension CurlError {
    fileprivate var contact: Contact {
        switch cause {
        case .name, .connection, .tls, .deadline, .response: .failed
        case .tooLarge: .met
        case .cancelled, .busy, .request: .untried
        }
    }

    /// The failure of a call to WeChat.
    package var fetchFailure: FetchFailure {
        let detail = Excerpt(description)
        if wasSent { return FetchFailure(.noAnswer(detail: detail), contact: contact) }
        if cause == .tls { return FetchFailure(.tlsFailed(detail: detail), contact: contact) }
        return FetchFailure(.unreachable(detail: detail), contact: contact)
    }
}
