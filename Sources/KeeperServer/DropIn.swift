import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode

/// WeChat's own paths, for SDKs that only get another base URL: the same parameters, leniency and errcodes.
///
/// `secret` is a client key, or the AppSecret where the app allows it. A client that can `call` gets a pass instead of
/// the token. Unlike at WeChat, only a client of all apps learns which apps exist.
extension KeeperServer {
    /// `GET` or `POST /cgi-bin/token`.
    func dropInToken(_ request: Request, _ context: ServerContext) async throws -> Response {
        let (app, client) = try logIn(await request.lenientFields(context), context)
        return try grant(app, to: client)
    }

    /// `POST /cgi-bin/stable_token`; `force_refresh` reports the current token, and never reaches WeChat.
    func dropInStableToken(_ request: Request, _ context: ServerContext) async throws -> Response {
        guard request.method == .post else {
            throw Failure.weChat(43_002, .wrongMethod(allowed: "POST"))
        }
        let body = try await request.boundedBody(limit: Fields.maxKeylessBodyBytes)
        let flags = ["true": true, "1": true, "false": false, "0": false]
        guard let fields = Fields(json: body),
            let isForced = flags[fields["force_refresh"]?.printable().lowercased() ?? "0"]
        else {
            let message = Message.jsonRequired(members: ["grant_type", "appid", "secret", "force_refresh (true/false)"])
            throw Failure.weChat(body.isEmpty ? 44_002 : 47_001, message)
        }
        let (app, client) = try logIn(fields, context)
        if isForced, !client.can(.call) {
            try client.require(.refresh)
            try admit(client, .reports)
            var context = context
            context.client = client
            _ = try await refresh(app.id, .report(reading(app.id).credential.fingerprint), context)
        }
        return try grant(app, to: client)
    }

    /// WeCom's `GET /cgi-bin/gettoken`, where the secret alone says which application is meant.
    func dropInWeComToken(_ request: Request, _ context: ServerContext) async throws -> Response {
        let fields = try await request.lenientFields(context)
        let apps = context.access.apps(ofCorporation: try fields.require("corpid", errcode: 41_002))
        let (app, client) = try logIn(to: apps, fields.require("corpsecret", errcode: 41_004), errcode: 40_001, context)
        return try grant(app, to: client, prefix: Self.success)
    }

    /// The ticket paths, for whoever holds one of our tokens, a pass, or a key that can `call`; `type` comes from the request if nil.
    func dropInTicket(_ type: TicketType?) -> Route.Handler {
        { [self] request, context in
            let fields = try await request.lenientFields(context)
            let app = try owner(of: fields.require("access_token", errcode: 41_001), request, context)
            do throws(Failure) {
                let reading = try serveTicket(type?.rawValue ?? fields["type"], of: app)
                let seconds = max(reading.expiresIn, Self.leastTicketSeconds)
                let json = Self.json(Self.success, "ticket", reading.credential.token.secret, seconds)
                return Response(json.utf8, from: reading)
            } catch {
                throw error.status == .serviceUnavailable ? error : Failure.weChat(40_097, error.message)
            }
        }
    }

    private func owner(of token: String, _ request: Request, _ context: ServerContext) throws -> App {
        if token.utf8.starts(with: Pass.prefix.utf8) || context.access.client(key: token)?.can(.call) == true {
            let caller = try caller(showing: token, context)
            let client = caller.client
            try admit(client, .reads)
            let path = "/" + request.uri.path.split(separator: "/").joined(separator: "/")
            guard client.can(.read) || client.mayCall(path: path) else {
                throw Failure(.forbidden, .pathNotAllowed(client: client.id, path: path), client: client.id)
            }
            return try caller.passApp ?? context.access.app(context.query["from_appid"], calledBy: client)
        }
        // 40001 makes an SDK fetch another token.
        guard let id = provider.owner(of: Token(token)), let app = context.access.app(id.rawValue) else {
            throw Failure.weChat(40_001, .tokenUnknown)
        }
        return app
    }

    private func logIn(_ fields: Fields, _ context: ServerContext) throws(Failure) -> (App, Client) {
        let app = context.access.app(try fields.require("appid", errcode: 41_002))
        guard fields["grant_type"]?.hasSameBytes(as: "client_credential") == true else {
            throw .weChat(40_002, .wrongGrantType)
        }
        return try logIn(
            to: app.map { [$0] } ?? [],
            fields.require("secret", errcode: 41_004),
            errcode: 40_125,
            context
        )
    }

    /// The one of `apps` that the secret opens, and for whom; `errcode` is WeChat's for a wrong secret.
    private func logIn(
        to apps: [App],
        _ secret: String,
        errcode: Int,
        _ context: ServerContext
    ) throws(Failure) -> (App, Client) {
        guard var client = context.access.client(key: secret) else {
            for app in apps {
                if let client = app.client(withAppSecret: secret) { return (app, client) }
            }
            throw Failure(.unauthorized, .secretUnknown, errcode: errcode)
        }
        connections.noteKey(on: context.channel)
        do {
            try context.checkAddress(of: client)
            if !client.can(.call) { try client.require(.read) }
        } catch {
            throw Failure(.forbidden, error.message, client: error.client, errcode: errcode)
        }
        try admit(client, .reads)
        // Any other client gets the same answer for an app that does not exist as for one that is not its own.
        if apps.isEmpty, client.apps == nil { throw .weChat(40_013, .appNotKept) }
        let allowed = apps.filter { client.mayUse($0.id) }
        guard allowed.count == 1 else {
            let message: Message =
                allowed.isEmpty ? .appNotAllowed(client: client.id) : .keyAmbiguous(client: client.id)
            throw Failure(.forbidden, message, client: client.id, errcode: errcode)
        }
        // A pass ends with the key that fetched it.
        if client.can(.call) { client.keys.removeAll { $0.digest != Crypto.sha256(secret.trimmed.utf8) } }
        return (allowed[0], client)
    }

    private func grant(_ app: App, to client: Client, prefix: String = "") throws(Failure) -> Response {
        if client.can(.call) {
            return Response(Self.json(prefix, "access_token", pass(for: app, client: client), 7200).utf8)
        }
        let reading = try serve(app.id)
        let json = Self.json(prefix, "access_token", reading.credential.token.secret, reading.expiresIn)
        return Response(json.utf8, from: reading)
    }

    /// WeChat says 7200 however old a ticket is, and SDKs rely on that: silenceper subtracts 1500 and fails on what is
    /// left, and PowerWeChat subtracts 500 and takes a negative time to mean for ever.
    private static let leastTicketSeconds: Int64 = 1800

    /// Only some of WeChat's answers have these members, and some SDKs take any `errcode` in the others for a failure.
    private static let success = #""errcode":0,"errmsg":"ok","#

    private static func json(_ prefix: String, _ name: String, _ value: String, _ seconds: Int64) -> String {
        #"{\#(prefix)"\#(name)":\#(JSON.quoted(value)),"expires_in":\#(seconds)}"#
    }
}

extension App {
    /// The one client that stands for all who use the AppSecret; nil unless this is it and `drop-in` allows that.
    func client(withAppSecret text: String) -> Client? {
        guard takesSecretAsKey, Crypto.isEqual(secret.reveal().utf8, text.utf8) else { return nil }
        var client = Client(defaultKey: secret)
        client.id = "appsecret:\(id)"
        client.apps = [id]
        client.rights = [.read, .refresh, .login]
        return client
    }
}

extension Failure {
    /// A mistake for which WeChat has an errcode of its own.
    static func weChat(_ errcode: Int, _ message: Message) -> Failure {
        Failure(.badRequest, message, errcode: errcode)
    }
}

extension Fields {
    /// Like the subscript, but throws WeChat's errcode if the value is missing.
    func require(_ name: String, errcode: Int) throws(Failure) -> String {
        guard let value = self[name] else {
            throw .weChat(errcode, .parameterRequired(name: name))
        }
        return value
    }
}

extension Request {
    /// WeChat takes the parameters of its GET paths from a POST's body too; the query wins.
    func lenientFields(_ context: ServerContext) async throws(Failure) -> Fields {
        guard [.get, .head, .post].contains(method) else {
            throw .weChat(43_001, .wrongMethod(allowed: "GET, POST"))
        }
        var fields = context.query
        if method == .post {
            fields.pairs += Fields(guessing: try await boundedBody(limit: Fields.maxKeylessBodyBytes)).pairs
        }
        return fields
    }
}
