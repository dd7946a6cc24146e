internal import Hummingbird
internal import KeeperCore

/// WeChat's own paths, for programs that know nothing but WeChat: same query, same body, same answers, and the same
/// leniency.
///
/// A caller proves itself by `secret`, as at WeChat: with a client key of ours, or with the AppSecret where the app
/// allows that. One that has come by certificate may write anything there. What is answered is the cached token;
/// nothing asked here ever reaches WeChat as a forced refresh.
struct DropInEndpoints: Sendable {
    let provider: any CredentialProvider
    let registry: AccessRegistry
    let limits: ReportLimits
    let proxies: TrustedProxies
    let readLimits: ReadLimits
    let certificates: CallerCertificates

    /// `GET /cgi-bin/token`, and `GET /token` asked as if it were that.
    var token: DropIn { .reading(.anywhere, readToken, with: answer) }

    /// `POST /cgi-bin/stable_token`.
    var stableToken: DropIn { DropIn(.jsonBody, reads: readUnforced, answerStable) }

    /// `GET /cgi-bin/gettoken` of WeCom.
    var corporationToken: DropIn { .reading(.anywhere, readCorporationToken, with: answer) }

    /// `GET /cgi-bin/ticket/getticket`.
    var ticket: DropIn { .reading(.anywhere, readTicket, with: answer) }

    private func readToken(_ request: DropInRequest) throws(DropInFailure) -> CredentialRead {
        let fields = request.fields
        let named = Named(appid: fields["appid"], secret: fields["secret"], grantType: fields["grant_type"])
        return CredentialRead(try app(named, request, toRefresh: false).id, .weChatToken)
    }

    /// Which token is read; nil if another one is asked for by force.
    private func readUnforced(_ request: DropInRequest) throws(DropInFailure) -> CredentialRead? {
        guard try !request.fields.flag("force_refresh") else { return nil }
        return CredentialRead(try app(in: request, toRefresh: false).id, .weChatToken)
    }

    /// `force_refresh` is a passive refresh of the token now current.
    private func answerStable(_ request: DropInRequest) async throws -> Response {
        if let read = try readUnforced(request) {
            request.footprint?.concerns(read.app)
            return try answer(read)
        }
        let (app, client) = try app(in: request, toRefresh: true)
        guard case .token(let served, _) = provider.read(app) else {
            return try answer(CredentialRead(app, .weChatToken))
        }
        // Who comes by the AppSecret has no name; all such callers of one app count as one.
        let rate = client?.limits.reports ?? ReportLimits.ofOneClient
        guard (try? limits.admit(app, from: client?.id ?? "cgi-bin \(app)", by: rate)) != nil else {
            throw DropInFailure.tooSoon
        }
        let result = try await provider.refresh(
            app, .report(served.credential.fingerprint), on: request.channel, request.footprint)
        guard let failure = result.failure else { return try answer(CredentialRead(app, .weChatToken)) }
        switch result {
        case .tooSoon: throw DropInFailure.tooSoon
        case .refused(let trouble, _): throw DropInFailure(trouble.errcode ?? -1, failure.message)
        default: throw DropInFailure.busy(failure.message)
        }
    }

    private func readCorporationToken(_ request: DropInRequest) throws(DropInFailure) -> CredentialRead {
        let fields = request.fields
        let entries = registry.entries
        guard let secret = fields["corpsecret"] else { throw DropInFailure.secretMissing }
        let applications = entries.apps.applications(of: fields["corpid"] ?? "")
        let client = try client(secret, request, entries)
        let meant = applications.filter { may(client, secret, for: $0, toRefresh: false) }
        if meant.count == 1, let app = meant.first { return CredentialRead(app.id, .weComToken) }
        guard client == nil || !applications.isEmpty else { throw .unknownCorporation }
        throw .wrongCorporationSecret(isKnown: client != nil)
    }

    /// A caller that holds a token of ours may have its app's tickets.
    private func readTicket(_ request: DropInRequest) throws(DropInFailure) -> CredentialRead {
        let fields = request.fields
        guard let token = fields["access_token"] else { throw DropInFailure.tokenMissing }
        guard let app = provider.owner(of: Token(token)) else { throw DropInFailure.unknownToken }
        guard let type = fields["type"].flatMap({ TicketType(rawValue: $0) }) else {
            throw DropInFailure.wrongTicketType
        }
        return CredentialRead(type, of: app, .weChatTicket)
    }

    // MARK: Who asks

    /// What a caller says of itself and of the app.
    private struct Named {
        var appid: String?
        var secret: String?
        var grantType: String?
    }

    /// The app that a JSON body names, where each value is of its type, and who asks.
    private func app(
        in request: DropInRequest, toRefresh: Bool
    ) throws(DropInFailure) -> (id: AppID, client: Client?) {
        let fields = request.fields
        let named = Named(
            appid: try fields.text("appid"), secret: try fields.text("secret"),
            grantType: try fields.text("grant_type"))
        return try app(named, request, toRefresh: toRefresh)
    }

    /// The app that the caller may use, and who that is; nil if it came by the AppSecret.
    ///
    /// WeChat looks at the appid first. Here nobody without a key learns which apps there are.
    private func app(
        _ named: Named, _ request: DropInRequest, toRefresh: Bool
    ) throws(DropInFailure) -> (id: AppID, client: Client?) {
        guard let id = named.appid else { throw .appIDMissing }
        guard named.grantType == "client_credential" else { throw .wrongGrantType }
        guard let secret = named.secret else { throw .secretMissing }
        let entries = registry.entries
        let client = try client(secret, request, entries)
        guard let app = entries.apps[AppID(id)] else {
            throw client == nil ? .wrongSecret(isKnown: false) : .unknownApp
        }
        guard may(client, secret, for: app, toRefresh: false) else { throw .wrongSecret(isKnown: client != nil) }
        guard !toRefresh || may(client, secret, for: app, toRefresh: true) else { throw .mayNotRefresh }
        return (app.id, client)
    }

    /// The client whose key a secret is, or else the one that has come by certificate, if it may come from where it is;
    /// throws if it comes too often.
    private func client(
        _ secret: String, _ request: DropInRequest, _ entries: AccessRegistry.Entries
    ) throws(DropInFailure) -> Client? {
        let byCertificate = { certificates[request.channel].flatMap { entries.clients.client(showing: $0) } }
        guard let client = entries.clients.client(withKey: secret[...]) ?? byCertificate() else { return nil }
        request.footprint?.note { $0.record.client = client.id }
        guard client.mayCome(from: proxies.caller(of: request.headers, on: request.channel)) else { return nil }
        guard readLimits.admit(client) == nil else { throw .readsTooOften }
        return client
    }

    /// Whether a secret is good for an app: the app's own, or the key of `client`.
    private func may(_ client: Client?, _ secret: String, for app: KnownApp, toRefresh: Bool) -> Bool {
        if let client, client.mayUse(app.id), client.scopes.contains(toRefresh ? .refresh : .read) { return true }
        return app.secret.map { $0 == KeyDigest(of: secret) } ?? false
    }

    // MARK: What is answered

    private func answer(_ read: CredentialRead) throws(DropInFailure) -> Response {
        let reading = provider.read(read.credential)
        if let answer = read.response(telling: reading) { return answer.response }
        let isTicket = read.form == .weChatTicket
        guard reading != .unknownApp else { throw isTicket ? .wrongTicketType : .unknownApp }
        throw .busy("there is no valid \(isTicket ? "ticket" : "token") of this app yet")
    }
}
