import Basics
import KeeperCore

extension SimulatedWeChat {
    /// Logs a request and picks the fault that strikes it.
    mutating func arrive(_ request: SimulatedRequest, at now: Instant) -> SimulatedCall {
        let login = Login.from(request)
        let app: String? =
            switch request.endpoint {
            case .token, .stableToken: login?.appid
            case .weComToken: corporations[login?.appid ?? ""]?[login?.secret ?? ""] ?? login?.appid
            case .session, .userToken, .userTokenRefresh: request.query["appid"]
            default: standing(of: request.query["access_token"] ?? "", at: now)?.owner
            }
        let node = request.headers["x-wxkeeper-node"]
        let call = SimulatedCall(
            sequence: log.lastSequence + 1,
            endpoint: request.endpoint,
            app: app,
            address: request.address,
            node: node,
            isForced: login?.forceRefresh ?? false,
            fault: faults.strike(app: app, endpoint: request.endpoint, node: node),
            start: now,
            credential: request.query["access_token"]
        )
        log.append(call)
        if let code = request.code { users.codes[code]?.arrivals += 1 }
        return call
    }

    /// Lets the call take effect, unless its fault prevents that.
    mutating func process(_ request: SimulatedRequest, as arrived: SimulatedCall, at now: Instant) -> Reply {
        var call = arrived
        var reply = Reply.json([:])
        do {
            if call.takesEffect { reply = try respond(to: request, &call, at: now) }
        } catch {
            (call.result, call.errcode) = (.refused, error.rawValue)
            reply = refusal(error.rawValue, of: call, at: now)
        }
        if case .error(let code, let message) = call.fault?.kind {
            if call.result == nil { (call.result, call.errcode) = (.refused, code) }
            reply = refusal(code, message: message, of: call, at: now)
        }
        log.update(call.sequence, at: now) { logged in
            call.ending = logged.ending
            logged = call
        }
        return reply
    }

    /// Notes that the caller has stopped waiting; only the first ending counts.
    mutating func finish(_ sequence: Int, as ending: SimulatedCall.Ending, at now: Instant) {
        log.update(sequence, at: now) { $0.ending = $0.ending ?? ending }
    }

    private mutating func respond(
        to request: SimulatedRequest,
        _ call: inout SimulatedCall,
        at now: Instant
    ) throws(Refusal) -> Reply {
        switch request.endpoint {
        case .token: guard request.method == "GET" else { throw .getRequired }
        case .stableToken, .message, .upload, .robot, .robotUpload:
            guard request.method == "POST" else { throw .postRequired }
        default: break
        }
        call.result = .accepted
        switch request.endpoint {
        case .token, .stableToken, .weComToken:
            let app = try authenticate(request, call, at: now)
            return .json(try token(of: app, &call, at: now))
        case .ticket, .corporationTicket, .agentTicket:
            let app = try authenticate(request, call, at: now)
            return .json(try ticket(of: app, type: request.query["type"], &call, at: now))
        case .session, .userToken:
            return .json(try exchangeCode(request, at: now))
        case .userTokenRefresh:
            return .json(try refreshUserToken(request, at: now))
        case .userInfo:
            return .json(try userInfo(request, at: now))
        case .userTokenCheck:
            _ = try userInfo(request, at: now)
            return .json(.success)
        case .robot, .robotUpload:
            guard request.query["key"]?.isEmpty == false else { throw .invalidRobot }
            return try carryOut(request, call, at: now)
        case .domainIP, .message, .upload, .download, .echo, .unknown:
            _ = try authenticate(request, call, at: now)
            return try carryOut(request, call, at: now)
        }
    }

    /// Answers an ordinary call whose token or robot key is good.
    private mutating func carryOut(
        _ request: SimulatedRequest,
        _ call: SimulatedCall,
        at now: Instant
    ) throws(Refusal) -> Reply {
        switch request.endpoint {
        case .domainIP:
            let list: JSONObject = ["ip_list": ["203.0.113.10", "203.0.113.11"]]
            return .json(isWeCom(call) ? list.adding(.success) : list)
        case .message, .robot:
            struct Message: Decodable { let text: [String: String]? }
            guard let message = request.decodeBody(as: Message.self) else { throw .malformedJSON }
            messages[message.text?["content"] ?? String(utf8: request.body), default: 0] += 1
            return .json(.success.adding(isWeCom(call) ? ["msgid": "\(call.sequence)"] : ["msgid": call.sequence]))
        case .upload, .robotUpload:
            guard request.length > 0 else { throw .mediaMissing }
            // Nothing is stored: the media_id is the length, and downloading it yields a picture that long.
            let media: JSONObject = [
                "type": request.query["type"], "media_id": "\(request.length)", "created_at": unixTime(of: now),
                "bytes": request.length, "sha256": request.body.isEmpty ? nil : Crypto.sha256(request.body).hex,
            ]
            return .json(isWeCom(call) ? .success.adding(media) : media)
        case .download:
            guard let bytes = UInt32(request.query["media_id"] ?? "100000") else { throw .invalidMedia }
            return .picture(bytes: Int(bytes))
        case .echo:
            return .json([
                "method": request.method, "target": request.target, "body": String(utf8: request.body),
                "headers": JSONObject(request.headers.map { ($0.key, $0.value) }),
            ])
        default:
            throw .invalidURL
        }
    }

    // MARK: Who calls

    /// The parameters of a request for a token.
    private struct Login: Decodable {
        var appid, secret, grantType: String?
        var forceRefresh: Bool?

        static func from(_ request: SimulatedRequest) -> Login? {
            let query = request.query
            return switch request.endpoint {
            case .token: Login(appid: query["appid"], secret: query["secret"], grantType: query["grant_type"])
            case .stableToken: request.decodeBody(as: Login.self)
            case .weComToken: Login(appid: query["corpid"], secret: query["corpsecret"])
            default: nil
            }
        }
    }

    /// Checks secret or token, and then the address, in the order that WeChat and WeCom were seen to.
    private func authenticate(
        _ request: SimulatedRequest,
        _ call: SimulatedCall,
        at now: Instant
    ) throws(Refusal) -> SimulatedApp {
        switch request.endpoint {
        case .token, .stableToken:
            guard let login = Login.from(request) else { throw .malformedJSON }
            guard let id = login.appid, !id.isEmpty else { throw .appIDMissing }
            guard let app = apps[id], app.corporation == nil else { throw .invalidAppID }
            guard login.grantType == "client_credential" else { throw .invalidGrantType }
            guard let secret = login.secret, !secret.isEmpty else { throw .secretMissing }
            guard secret == app.secret else { throw .invalidSecret }
            guard app.admits(request.address) else { throw .addressNotListed }
            return app
        case .weComToken:
            // WeCom hands out tokens to any address; it checks the calls that use them.
            let login = Login.from(request)
            guard let secret = login?.secret, !secret.isEmpty else { throw .secretMissing }
            guard let id = login?.appid, !id.isEmpty else { throw .appIDMissing }
            guard let corporation = corporations[id] else { throw .invalidAppID }
            guard let name = corporation[secret], let app = apps[name] else { throw .invalidCredential }
            return app
        default:
            let isWeCom = isWeCom(call)
            let invalid: Refusal = isWeCom ? .invalidToken : .invalidCredential
            guard let value = call.credential, !value.isEmpty else { throw .tokenMissing }
            guard let token = standing(of: value, at: now), let app = apps[token.owner], !token.isRevoked,
                !token.line.isTicket, (token.line == .wecom) == isWeCom
            else { throw invalid }
            guard token.remaining > .zero else { throw token.newer == 0 || isWeCom ? .tokenExpired : invalid }
            guard app.admits(request.address) else { throw isWeCom ? .addressNotTrusted : .addressNotListed }
            return app
        }
    }

    /// One address plays both hosts; on a path that both have, the token decides.
    private func isWeCom(_ call: SimulatedCall) -> Bool {
        switch call.endpoint {
        case .token, .stableToken, .ticket: false
        case .weComToken, .corporationTicket, .agentTicket, .robot, .robotUpload: true
        default: apps[call.app ?? ""]?.corporation != nil
        }
    }

    // MARK: Responses

    /// Follows https://developers.weixin.qq.com/doc/service/api/base/api_getstableaccesstoken and its sister pages.
    private mutating func token(
        of app: SimulatedApp,
        _ call: inout SimulatedCall,
        at now: Instant
    ) throws(Refusal) -> JSONObject {
        let line: CredentialLine = call.endpoint == .token ? .classic : call.endpoint == .stableToken ? .stable : .wecom
        let current = newest(of: app, on: line)
        let left = current?.lifeLeft(at: now) ?? .zero
        let forces = call.isForced && !(current?.wasForced == true && lifetime - left < forceSpacing)
        try spend(.minute(line), of: app, at: now)
        if line != .wecom { try spend(line == .classic ? .classic : .stable, of: app, at: now) }
        if forces { try spend(.forced, of: app, at: now) }

        let isDue = left <= (line == .wecom ? .seconds(1) : renewalWindow)
        let kept = line == .classic || forces || isDue ? nil : current
        let token = kept ?? issue(for: app, on: line, forced: forces, at: now)
        (call.result, call.credential) = (kept == nil ? .issued : .repeated, token.value)
        call.isNeedless = call.isRotating && left > lifetime * 2 / 3
        let reply: JSONObject = ["access_token": token.value, "expires_in": token.lifeLeft(at: now).wholeSeconds]
        return line == .wecom ? .success.adding(reply) : reply
    }

    /// Like WeChat, returns the same ticket all its life and claims the full lifetime every time.
    private mutating func ticket(
        of app: SimulatedApp,
        type name: String?,
        _ call: inout SimulatedCall,
        at now: Instant
    ) throws(Refusal) -> JSONObject {
        let type = call.endpoint == .corporationTicket ? .jsapi : TicketType(rawValue: name ?? "")
        guard let type, (type == .agent) == (call.endpoint == .agentTicket) else {
            throw isWeCom(call) ? .invalidParameter : .invalidArguments
        }
        let kept = newest(of: app, on: .ticket(type)).flatMap { $0.expiresAt > now ? $0 : nil }
        let ticket = kept ?? issue(for: app, on: .ticket(type), at: now)
        (call.result, call.credential) = (kept == nil ? .ticketIssued : .ticketRepeated, ticket.value)
        return .success.adding(["ticket": ticket.value, "expires_in": lifetime.wholeSeconds])
    }

    private mutating func refusal(_ code: Int, message: String? = nil, of call: SimulatedCall, at now: Instant) -> Reply
    {
        var text = message ?? Refusal(rawValue: code)?.text(for: call.address, isWeCom: isWeCom(call)) ?? "system error"
        if isWeCom(call) {
            text += ", hint: [\(unixTime(of: now))\(random.next() >> 16)], from ip: \(call.address)"
            text += ", more info at https://open.work.weixin.qq.com/devtool/query?e=\(code)"
        } else {
            text += " rid: \(String(unixTime(of: now), radix: 16))-\(randomText(length: 8))-\(randomText(length: 8))"
        }
        return .json(["errcode": code, "errmsg": text])
    }

    private func unixTime(of now: Instant) -> Int64 { (startTime + now.sinceOrigin).wholeSeconds }

    /// The body of a download: it starts like a JPEG and is not valid UTF-8.
    package static func picture(bytes: Int) -> [UInt8] {
        var picture = pictureBlock
        while picture.count < bytes { picture += pictureBlock }
        picture.removeLast(picture.count - bytes)
        return picture
    }

    /// A picture repeats this block; its length is prime, so that a swapped or repeated buffer shows.
    static let pictureBlock: [UInt8] = [0xFF, 0xD8, 0xFF] + (3..<65_521).map { UInt8($0 * $0 % 65_521 % 256) }
}
