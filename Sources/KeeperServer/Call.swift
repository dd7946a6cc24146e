import Basics
import CurlClient
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages

/// A request that may go to WeChat, rebuilt from the parts that we have checked.
struct Call {
    /// What the call shows to WeChat.
    enum Kind { case token, appSecret, keyless }

    /// Not `Accept-Encoding`, or we could not read errcodes.
    private static let passedHeaders: Set = ["content-type", "content-encoding", "accept", "range", "user-agent"]
    /// The folded names of the parameters that are meant for us.
    private static let ownNames: Set = ["accesstoken", "fromappid"]

    let kind: Kind
    /// The client's id; empty for a call without a key.
    let client: String
    /// For a call without a key, a nameless app that only chooses between WeChat and WeCom.
    let app: App
    let path: String
    /// Of the body, in bytes; nil if the caller has not announced it.
    let length: Int?
    private let method: String
    private let query: [QueryField]
    private let headers: [String: String]

    /// A call that gets the app's token; throws 403 for whatever the client may not send.
    init(
        _ request: Request,
        to path: WeChatPath,
        by client: Client,
        passApp: App?,
        _ context: ServerContext
    ) throws(Failure) {
        func refusal(_ message: Message) -> Failure { Failure(.forbidden, message, client: client.id) }
        guard client.can(.call) else { throw refusal(.mayNotCall(client: client.id)) }
        guard let fields = Self.fields(of: request, to: path) else { throw refusal(.malformedCall(client: client.id)) }
        guard client.mayCall(path: path.text) else {
            throw refusal(.pathNotAllowed(client: client.id, path: path.text))
        }
        if case .tokenIfNamed = path.treatment, !client.calls.contains(path.text) {
            throw refusal(.pathNotNamed(client: client.id, path: path.text))
        }

        var own: [String: String] = [:]
        for field in fields where Self.ownNames.contains(field.foldedName) {
            let isSpelledRight = ["access_token", "from_appid"].contains(field.name)
            guard isSpelledRight, own[field.name] == nil else { throw refusal(.malformedCall(client: client.id)) }
            own[field.name] = field.value
        }
        let app = try context.access.app(own["from_appid"] ?? passApp?.id.rawValue, calledBy: client)
        if let passApp, passApp.id != app.id { throw refusal(.passForOtherApp(client: client.id, app: passApp.label)) }

        kind = .token
        self.client = client.id
        self.app = app
        self.path = path.text
        length = request.headers[.contentLength].flatMap { Int($0) }
        method = request.method.rawValue
        query = fields.filter { !Self.ownNames.contains($0.foldedName) && $0.mayBePassedOn(context.access) }
        headers = Self.headers(of: request)
    }

    /// A login, with the AppSecret in place of the key; throws 403 if a parameter is repeated.
    ///
    /// The code comes from an end user, and some SDKs paste it into the query unescaped. So it may bring a second
    /// `appid` or code along, and WeChat might read another one than we did.
    init(login given: Fields, to path: WeChatPath, by client: Client, app: App, _ access: Access) throws(Failure) {
        let fields = given.pairs.map { QueryField(name: $0.name, value: $0.value) }
        guard Set(fields.map(\.foldedName)).count == fields.count else {
            throw Failure(.forbidden, .loginRepeatsParameter(client: client.id), client: client.id)
        }
        let replaced = Self.ownNames.union(["appid", "secret"])
        let account = [
            QueryField(name: "appid", value: app.id.rawValue), QueryField(name: "secret", value: app.secret.reveal()),
        ]
        kind = .appSecret
        self.client = client.id
        self.app = app
        self.path = path.text
        length = 0
        method = "GET"
        query = account + fields.filter { !replaced.contains($0.foldedName) && $0.mayBePassedOn(access) }
        headers = [:]
    }

    /// A call to which we add nothing; throws 403 if it is malformed.
    init(keyless request: Request, to path: WeChatPath, at server: WeChatPath.Server, _ access: Access) throws(Failure)
    {
        guard let fields = Self.fields(of: request, to: path) else {
            throw Failure(.forbidden, .malformedCall(client: nil))
        }
        kind = .keyless
        client = ""
        app = App(id: AppID(""), secret: Secret(""), line: server == .weCom ? .wecom : .stable)
        self.path = path.text
        length = request.headers[.contentLength].flatMap { Int($0) }
        method = request.method.rawValue
        query = fields.filter { $0.mayBePassedOn(access) }
        headers = Self.headers(of: request)
    }

    /// The path and query at this server; only a call of the kind `token` has a token.
    func url(at base: HTTPURL, token: Token?) -> HTTPURL {
        let added = token.map { [QueryField(name: "access_token", value: $0.secret)] } ?? []
        let fields = (added + query).map(\.encoded)
        var url = base.appending(path: path)
        url.query = fields.isEmpty ? nil : fields.joined(separator: "&")
        return url
    }

    func request(to base: HTTPURL, token: Token?, body: [UInt8], remainder: CurlRequest.Remainder) -> CurlRequest {
        var request = CurlRequest(url(at: base, token: token), method: method, headers: headers, body: body)
        request.remainder = remainder
        return request
    }

    /// The query; nil if the request has a form that we do not pass on.
    private static func fields(of request: Request, to path: WeChatPath) -> [QueryField]? {
        guard path.isPlain, [.get, .post].contains(request.method) else { return nil }
        return QueryField.all(in: request.uri.query)
    }

    private static func headers(of request: Request) -> [String: String] {
        var headers: [String: String] = [:]
        for field in request.headers {
            let name = field.name.canonicalName
            if passedHeaders.contains(name) || name.hasPrefix("wechatmp-") { headers[field.name.rawName] = field.value }
        }
        return headers
    }
}
