import Basics
import Glibc
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import Logging
import NIOCore
import Synchronization

/// What business servers come for: tokens, tickets and signatures.
extension KeeperServer {
    /// `GET /token`, where `FastRead` has not answered.
    func token(_ request: Request, _ context: ServerContext) throws -> Response {
        let app = try context.app(named: context.query["appid"])
        return response(try serve(app.id), of: app)
    }

    /// `POST /token/refresh`: the caller says that WeChat refused this token.
    func reportToken(_ request: Request, _ context: ServerContext) async throws -> Response {
        let fields = try await request.jsonFields(["appid", "access_token"])
        let app = try context.app(named: fields["appid"])
        let token = Token(try fields.require("access_token", maxBytes: 8192))
        if let client = context.client { try admit(client, .reports) }
        let result = try await refresh(app.id, .report(provider.secret.fingerprint(of: token)), context)
        let verdict = #","refreshed":\#(result.refreshed)"# + (result.stillValid ? #","still_valid":true"# : "")
        return response(result.reading, of: app, more: verdict)
    }

    /// `GET /ticket`.
    func ticket(_ request: Request, _ context: ServerContext) throws -> Response {
        let app = try context.app(named: context.query["appid"])
        return response(try serveTicket(context.query["type"], of: app), of: app)
    }

    /// `GET /jssdk/config`: the arguments of `wx.config`, signed as in appendix 1 of WeChat's JS-SDK guide.
    func signPage(_ request: Request, _ context: ServerContext) throws -> Response {
        guard !PageParameter(inQuery: request.uri.query ?? "").isAmbiguous else {
            throw Failure(.badRequest, .urlNotEncoded)
        }
        let app = try context.app(named: context.query["appid"])
        let url = try app.pageToSign(context.query.require("url", maxBytes: 2048))
        let reading = try serveTicket(context.query["type"] ?? "jsapi", of: app, among: [.jsapi, .agent])
        let (nonce, timestamp) = (Crypto.randomBytes(8).hex, time(nil))
        let signed =
            "jsapi_ticket=\(reading.credential.token.secret)&noncestr=\(nonce)&timestamp=\(timestamp)&url=\(url)"
        let (id, signature) = (JSON.quoted(app.corporation ?? app.id.rawValue), Crypto.sha1(signed.utf8).hex)
        let json = #"{"appId":\#(id),"timestamp":\#(timestamp),"nonceStr":"\#(nonce)","signature":"\#(signature)"}"#
        return Response(json.utf8, from: reading)
    }

    /// `GET /card/signature`: for `wx.addCard`, over the sorted values as in appendix 4 of the same guide.
    func signCard(_ request: Request, _ context: ServerContext) throws -> Response {
        let app = try context.app(named: context.query["appid"])
        let reading = try serveTicket(TicketType.card.rawValue, of: app)
        let (nonce, timestamp) = (Crypto.randomBytes(8).hex, time(nil))
        let given = ["card_id", "code", "openid"].compactMap { context.query[$0] }
        let values = (given + [nonce, String(timestamp), reading.credential.token.secret]).map(\.utf8)
        let signature = Crypto.sha1(values.sorted { $0.lexicographicallyPrecedes($1) }.joined()).hex
        let json = #"{"timestamp":\#(timestamp),"nonce_str":"\#(nonce)","signature":"\#(signature)"}"#
        return Response(json.utf8, from: reading)
    }

    /// The current token or ticket; throws 503 with the reason and the time of the next try if there is none.
    func reading(_ id: AppID) throws(Failure) -> Reading {
        switch provider.read(id) {
        case .token(let reading): return reading
        case .missing(let cause, let wait): throw unavailable(id, cause?.message, wait, .serviceUnavailable)
        case .unknownApp: throw Failure(.notFound, .appNotKept)
        }
    }

    /// Like `reading`, and counts it as a read.
    func serve(_ id: AppID) throws(Failure) -> Reading {
        let reading = try reading(id)
        reads.add(1, ordering: .relaxed)
        return reading
    }

    /// Like `serve`; throws 400 if there is no such type, and 404 if the app's `tickets` do not list it.
    func serveTicket(
        _ name: String?,
        of app: App,
        among types: [TicketType] = TicketType.allCases
    ) throws(Failure) -> Reading {
        guard let type = types.first(where: { $0.rawValue.hasSameBytes(as: name ?? "") }) else {
            throw Failure(.badRequest, .unknownTicketType(known: types))
        }
        guard app.tickets.contains(type) else {
            throw Failure(.notFound, .ticketNotKept(type, app: app.label))
        }
        return try serve(app.id.ticket(type))
    }

    /// Asks the leader for another token, and waits for it for at most `Schedule.longestWait`.
    func refresh(
        _ app: AppID,
        _ reason: RefreshRequest.Reason,
        _ context: ServerContext
    ) async throws(Failure) -> (reading: Reading, refreshed: Bool, stillValid: Bool) {
        func busy(_ message: Message) -> Failure { Failure(.serviceUnavailable, message, retryAfter: .seconds(1)) }
        let trace = Crypto.randomBytes(8).hex
        switch await provider.refresh(RefreshRequest(app: app, reason: reason, trace: trace), isForwarded: false) {
        case .token(let credential, _, let refreshed, let stillValid):
            let audit: Logger.Metadata = [
                "audit": .stringConvertible(true), "client": "\(context.client?.id ?? "")",
                "address": "\(context.address)",
                "app.id": "\(app)", "app.name": "\(access.app(app.rawValue)?.name ?? "")", "request": "\(trace)",
                "token.fingerprint": "\(credential.fingerprint)",
            ]
            if refreshed { logger.log(.refreshedForClient, metadata: audit) }
            return (try reading(app), refreshed, stillValid)
        case .tooSoon(let wait):
            throw Failure(.tooManyRequests, .refreshTooSoon(wait: wait), retryAfter: wait)
        case .refused(let cause, let wait): throw unavailable(app, cause.message, wait, .badGateway)
        case .unreachable(let cause, let wait): throw unavailable(app, cause.message, wait, .serviceUnavailable)
        case .noLeader: throw busy(.refreshNoLeader)
        case .timedOut: throw busy(.refreshTimedOut)
        case .tooManyWaiting: throw busy(.refreshQueueFull)
        case .unknownApp: throw busy(.refreshAppUnknown)
        }
    }

    private func unavailable(_ id: AppID, _ cause: Message?, _ wait: Duration, _ status: HTTPResponse.Status) -> Failure
    {
        let label = access.app(id.app.rawValue)?.label ?? id.rawValue
        let message = Message.tokenUnavailable(id, app: label, wait: wait, cause: cause)
        return Failure(status, message, errcode: cause?.errcode, retryAfter: wait)
    }

    private func response(_ reading: Reading, of app: App, more: String? = nil) -> Response {
        var body = ByteBuffer()
        body.writeReading(reading, of: app.id, more: more)
        return Response(body.readableBytesView, from: reading)
    }
}

extension App {
    /// The URL without its fragment, if it is a page that `js-domains` allows.
    fileprivate func pageToSign(_ url: String) throws(Failure) -> String {
        let page = String(utf8: url.utf8.prefix { $0 != UInt8(ascii: "#") })
        let ascii = page.percentEncoded(keeping: ":/?&=@[]%").lowercased()
        guard let parts = URLParts(ascii), ["http", "https"].contains(parts.scheme), parts.userInfo == nil,
            HostPort(parts.hosts, defaultPort: 80) != nil
        else { throw Failure(.badRequest, .urlInvalid) }
        guard !jsDomains.isEmpty else { return page }
        guard jsDomains.contains(parts.hosts) else {
            throw Failure(.forbidden, .domainNotAllowed(host: parts.hosts, app: label))
        }
        // Nothing in the signed text is escaped, so a foreign page could pass off all before `&url=` as its nonce.
        let fields = ascii.split(separator: "&")
        for (previous, field) in zip(fields, fields.dropFirst()) where field.hasPrefix("url=") {
            guard !previous.hasPrefix("timestamp="), !field.contains(":") else {
                throw Failure(.forbidden, .urlSmuggled)
            }
        }
        return page
    }
}
