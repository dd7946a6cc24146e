import Basics
import CurlClient
package import KeeperCore

/// WeChat's and WeCom's endpoints for tokens and tickets.
///
/// Each call is sent at most once, on a new connection, from a thread that no other traffic shares. No outcome contains
/// a secret. The core decides when to try again.
package struct WeChatAPI: Sendable {
    private let route: WeChatRoute
    private let client = CurlClient(limit: 256)

    package init(_ route: WeChatRoute) { self.route = route }

    /// Asks for a token or a ticket; once sent, anything but a usable credential or a plain refusal is `unknown`.
    package func fetch(_ app: App, _ kind: CallKind, before deadline: ContinuousClock.Instant) async -> CallOutcome {
        let token: Token? = if case .ticket(_, let token) = kind { token } else { nil }
        let response: CurlResponse
        do {
            response = try await send(for: app, before: deadline) { request(app, kind, at: $0) }
        } catch {
            return error.wasSent
                ? .unknown(error.fetchFailure, isLate: error.mayHaveLeftLate) : .notSent(error.fetchFailure)
        }
        guard let reply = WeChatReply(response) else { return .unknown(unexpected(response)) }
        let credential = reply.members.string(token == nil ? "access_token" : "ticket") ?? ""
        if reply.errcode != 0, credential.isEmpty { return .refused(reply.refusal(for: app, token: token)) }
        // WeChat documents 512 bytes and two hours, and may raise both.
        guard reply.errcode == 0, (1...8192).contains(credential.utf8.count), credential.utf8.allSatisfy(\.isVisible),
            let life = reply.members.integer("expires_in"), (1...30 * 86_400).contains(life)
        else { return .unknown(unexpected(response)) }
        return .issued(token: Token(credential), life: .seconds(life))
    }

    /// Tests a token by asking for WeChat's own IP addresses, which changes nothing.
    package func probe(_ app: App, _ token: Token, before deadline: ContinuousClock.Instant) async -> ProbeOutcome {
        do {
            let response = try await send(for: app, before: deadline) {
                CurlRequest($0.appending(path: "/cgi-bin/get_api_domain_ip", query: [("access_token", token.secret)]))
            }
            guard let reply = WeChatReply(response) else { return .inconclusive(unexpected(response)) }
            if reply.errcode == 0 { return .alive }
            if reply.refusesToken { return .dead(errcode: reply.errcode) }
            let refusal = reply.refusal(for: app, token: token)
            return refusal.reaction == .backOff || reply.refusesAddress
                ? .inconclusive(refusal.failure) : .refused(refusal)
        } catch {
            return .inconclusive(error.fetchFailure)
        }
    }

    private func request(_ app: App, _ kind: CallKind, at base: HTTPURL) -> CurlRequest {
        func get(_ path: String, _ query: (name: String, value: String)...) -> CurlRequest {
            CurlRequest(base.appending(path: path, query: query))
        }
        let (appid, secret) = (app.id.rawValue, app.secret.reveal())
        switch kind {
        case .classic:
            return get("/cgi-bin/token", ("grant_type", "client_credential"), ("appid", appid), ("secret", secret))
        case .stable, .stableForced:
            let body = """
                {"grant_type":"client_credential","appid":\(JSON.quoted(appid)),"secret":\(JSON.quoted(secret)),\
                "force_refresh":\(kind == .stableForced)}
                """
            let url = base.appending(path: "/cgi-bin/stable_token")
            return CurlRequest(
                url,
                method: "POST",
                headers: ["Content-Type": "application/json"],
                body: Array(body.utf8)
            )
        case .wecom:
            return get("/cgi-bin/gettoken", ("corpid", app.corporation ?? appid), ("corpsecret", secret))
        case .ticket(.jsapi, let token) where app.tokenType == .wecom:
            return get("/cgi-bin/get_jsapi_ticket", ("access_token", token.secret))
        case .ticket(let type, let token):
            let path = app.tokenType == .wecom ? "/cgi-bin/ticket/get" : "/cgi-bin/ticket/getticket"
            return get(path, ("access_token", token.secret), ("type", type.rawValue))
        }
    }

    private func send(
        for app: App,
        before deadline: ContinuousClock.Instant,
        _ make: (HTTPURL) -> CurlRequest
    ) async throws(CurlError) -> CurlResponse {
        try await route.call(to: WeChatRoute.Destination(of: app), with: client, before: deadline, make: make) {
            stream throws(CurlError) in
            try await stream.readAll(limit: 256 << 10)
        }.response
    }

    private func unexpected(_ response: CurlResponse) -> FetchFailure {
        FetchFailure(.unexpectedResponse(status: response.status, byteCount: response.body.count), contact: .met)
    }
}
