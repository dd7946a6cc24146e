public import CurlClient
public import KeeperCore

/// WeChat's endpoints for tokens and tickets, WeCom's among them, each asked once per call.
///
/// Promises: an outcome `issued` holds a token or ticket WeChat has just named, `refused` and `notSent` mean that
/// nothing was rotated, and whatever is neither is `unknown`. A probe calls a token dead only for the three codes that
/// say so.
/// No trouble it reports holds a secret or a token. It never sends a request twice: only where no connection came about
/// is the next of WeChat's domains tried, within the same deadline. When to ask again is the core's to decide.
public struct WeChatAPI: Sendable {
    private let client: CurlClient
    private let domains: Domains
    private let wecom: Domains
    private let accounts: Accounts
    private let identity: String?

    /// The list of WeChat's addresses is longer than any token reply.
    private static let probeBodyLimit = 256 * 1024

    /// Speaks to the WeChat at `base`, for the apps whose accounts are given.
    /// - Parameters:
    ///   - fallbacks: other domains of the same WeChat, tried in this order where `base` cannot be reached, and from
    ///     the next call on where it answers with an error page.
    ///   - wecom: where WeCom is; nil: at `base` too, as a simulator is.
    ///   - identity: this node's name, told to a simulator on loopback and to nobody else.
    public init(
        client: CurlClient, base: WeChatBaseURL, fallbacks: [WeChatBaseURL] = [], wecom: WeChatBaseURL? = nil,
        accounts: [AppID: WeChatAccount], identity: String? = nil
    ) {
        self.client = client
        domains = Domains([base] + fallbacks)
        self.wecom = wecom.map { Domains([$0]) } ?? domains
        self.accounts = Accounts(accounts)
        self.identity = identity
    }

    /// From now on speaks for these apps, with these accounts.
    ///
    /// Calls under way go on as they are.
    public func configure(_ accounts: [AppID: WeChatAccount]) { self.accounts.replace(with: accounts) }

    /// Asks for a token or a ticket; nothing is sent after the deadline, or for an app without an account.
    public func fetch(_ id: AppID, _ kind: CallKind, before deadline: ContinuousClock.Instant) async -> CallOutcome {
        let app = if case .ticket(_, let owner, _) = kind { owner } else { id }
        guard let account = accounts[app] else {
            return .notSent(Trouble(summary: "no secret is configured for \(app)"))
        }
        do throws(CurlError) {
            let reply = try await exchange(with: account.isWeCom ? wecom : domains, before: deadline) { base in
                request(app, account, kind, at: base)
            }
            let outcome =
                if case .ticket(_, _, let token) = kind {
                    TicketReply.outcome(status: reply.status, body: reply.body, hiding: [token.secret])
                } else {
                    TokenReply.outcome(status: reply.status, body: reply.body, hiding: [account.secret.text])
                }
            return weigh(outcome, of: app, askedWith: account)
        } catch {
            switch error {
            case .notSent: return .notSent(Trouble(error))
            case .unknown(let reason): return .unknown(Trouble(error), isLate: reason.mayHaveLeftLate)
            }
        }
    }

    /// A refusal, as what is known here shows it.
    private func weigh(_ outcome: CallOutcome, of app: AppID, askedWith account: WeChatAccount) -> CallOutcome {
        guard case .refused(var refusal) = outcome else { return outcome }
        if refusal.reaction == .stop, accounts[app] != account {
            // The configuration was read again meanwhile: nobody knows yet what WeChat says of the new account.
            refusal.reaction = .backOff
        } else if account.isWeCom, refusal.trouble.errcode == 45_009 {
            // Of a minute or an hour, not of a day: https://developer.work.weixin.qq.com/document/path/90454
            refusal.reaction = .nextMinute
        }
        return .refused(refusal)
    }

    /// Asks for WeChat's own addresses with the token: read-only, and refused if the token is dead.
    public func probe(_ app: AppID, _ token: Token, before deadline: ContinuousClock.Instant) async -> ProbeOutcome {
        do throws(CurlError) {
            let home = accounts[app]?.isWeCom == true ? wecom : domains
            let reply = try await exchange(with: home, before: deadline) { base in
                let url = base.url.appending(
                    path: "/cgi-bin/get_api_domain_ip", query: [("access_token", token.secret)])
                return HTTPRequest(url, headers: headers(for: base), bodyLimit: Self.probeBodyLimit)
            }
            return ProbeReply.outcome(status: reply.status, body: reply.body, hiding: [token.secret])
        } catch {
            return .inconclusive(Trouble(error))
        }
    }

    /// Sends one request to the first domain to which a connection comes about.
    private func exchange(
        with domains: Domains, before deadline: ContinuousClock.Instant, _ request: (WeChatBaseURL) -> HTTPRequest
    ) async throws(CurlError) -> HTTPReply {
        var failure: CurlError?
        for index in domains.order where failure == nil || ContinuousClock.now < deadline {
            do throws(CurlError) {
                var request = request(domains[index])
                request.connectTimeout = Self.connectTimeout(within: deadline - .now)
                let reply = try await client.exchange(request, before: deadline)
                // An error page of a gateway shows that WeChat is not behind it.
                if reply.status == 200 { domains.prefer(index) } else { domains.passOver(index) }
                return reply
            } catch {
                failure = error
                // Whatever may have left this machine must not leave it again.
                guard case .notSent(let reason) = error, reason.cause.isOfTheWay else {
                    domains.avoid(index, after: error)
                    throw error
                }
            }
        }
        guard let failure else { preconditionFailure("WeChat has no domain") }
        throw failure
    }

    /// How long one domain may take until a connection stands, so that there is time for the answer, or for others.
    ///
    /// A third of the call's: whoever is far from WeChat allows more for a call, and needs more for the connection.
    static func connectTimeout(within time: Duration) -> Duration { max(HTTPRequest.usualConnectTimeout, time / 3) }

    private func headers(for base: WeChatBaseURL) -> [HTTPRequest.Header] {
        base.url.isLoopback ? identity.map { [.init("X-Wxkeeper-Node", $0)] } ?? [] : []
    }

    private func request(
        _ app: AppID, _ account: WeChatAccount, _ kind: CallKind, at base: WeChatBaseURL
    ) -> HTTPRequest {
        if case .ticket(let type, _, let token) = kind { return ticketRequest(type, account, token, at: base) }
        switch account {
        case .wecom(let corporation, let secret):
            return get("/cgi-bin/gettoken", [("corpid", corporation), ("corpsecret", secret.text)], at: base)
        case .app(let secret) where kind == .classic:
            let query = [("grant_type", "client_credential"), ("appid", app.rawValue), ("secret", secret.text)]
            return get("/cgi-bin/token", query, at: base)
        case .app(let secret):
            return HTTPRequest(
                base.url.appending(path: "/cgi-bin/stable_token"),
                method: .post,
                headers: headers(for: base) + [.init("Content-Type", "application/json")],
                body: StableTokenRequest(app: app, secret: secret, isForced: kind == .stableForced).body
            )
        }
    }

    /// WeCom has a path for each of its two tickets, the others share one.
    private func ticketRequest(
        _ type: TicketType, _ account: WeChatAccount, _ token: Token, at base: WeChatBaseURL
    ) -> HTTPRequest {
        let token = ("access_token", token.secret)
        return switch (account, type) {
        case (.wecom, .jsapi): get("/cgi-bin/get_jsapi_ticket", [token], at: base)
        case (.wecom, _): get("/cgi-bin/ticket/get", [token, ("type", type.rawValue)], at: base)
        case (.app, _): get("/cgi-bin/ticket/getticket", [token, ("type", type.rawValue)], at: base)
        }
    }

    private func get(_ path: String, _ query: [(String, String)], at base: WeChatBaseURL) -> HTTPRequest {
        HTTPRequest(base.url.appending(path: path, query: query), headers: headers(for: base))
    }
}
