import Basics
import CurlClient
import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import Logging
import WeChatAPI

/// A request to WeChat, rebuilt from the validated parts of the caller's request.
struct Call {
    /// Which credential the call sends to WeChat, and for which client.
    enum Kind {
        case token(App, client: Client)
        case login(App, client: Client)
        case keyless(WeChatPath.Server)
    }

    /// The request headers to forward.
    ///
    /// `Accept-Encoding` is left out, because we could not read the errcode of a compressed response.
    private static let passedHeaders: Set = [
        "content-type", "content-encoding", "accept", "accept-language", "user-agent",
        "range", "if-range", "if-match", "if-none-match", "if-modified-since", "if-unmodified-since",
    ]
    /// The prefix of the headers that carry the signature of a Mini Program API call.
    private static let passedHeaderPrefix = "wechatmp-"

    let kind: Kind
    let path: WeChatPath
    let requester: Requester
    private let method: HTTPRequest.Method
    private let query: [QueryField]
    private var headers: [String: String] = [:]

    /// Creates a call with the request's method and the headers that are meant for WeChat.
    init(_ request: Request, to path: WeChatPath, query: [QueryField], as kind: Kind, from requester: Requester) {
        self.requester = requester
        self.kind = kind
        self.path = path
        self.query = query
        method = request.method
        for field in request.headers {
            let name = field.name.canonicalName
            if Self.passedHeaders.contains(name) || name.hasPrefix(Self.passedHeaderPrefix) {
                headers[field.name.rawName] = field.value
            }
        }
    }

    /// Creates a GET without headers, for paths whose parameters may also arrive in a body.
    init(getting path: WeChatPath, query: [QueryField], as kind: Kind, from requester: Requester) {
        self.requester = requester
        self.kind = kind
        self.path = path
        self.query = query
        method = .get
    }

    /// Returns a request's query fields, or nil if it cannot be forwarded because of its method, path or field count.
    static func fields(
        of request: Request,
        to path: WeChatPath,
        query: RequestParameters,
        knownTo directory: Directory
    ) -> [QueryField]? {
        guard path.isPlain, request.method == .get || request.method == .post else { return nil }
        guard !path.containsCredential(knownTo: directory) else { return nil }
        return QueryField.all(in: query)
    }

    var app: App? {
        switch kind {
        case .token(let app, _), .login(let app, _): app
        case .keyless: nil
        }
    }

    var client: Client? {
        switch kind {
        case .token(_, let client), .login(_, let client): client
        case .keyless: nil
        }
    }

    var isLogin: Bool {
        guard case .login = kind else { return false }
        return true
    }

    var destination: WeChatRoute.Destination {
        switch kind {
        case .token(let app, _), .login(let app, _): WeChatRoute.Destination(of: app)
        case .keyless(.weChat): .weChat
        case .keyless(.weCom): .weCom
        }
    }

    /// The path with any possible secrets masked.
    var recordedPath: String { path.recorded(knownTo: requester.directory) }

    /// The call's log metadata.
    ///
    /// It never includes the query.
    var metadata: Logger.Metadata {
        var metadata: Logger.Metadata = ["path": "\(recordedPath)"]
        if let app, let client {
            metadata["client"] = "\(client.id)"
            metadata["app.id"] = "\(app.id)"
            metadata["app.name"] = "\(app.name)"
        }
        return metadata
    }

    /// Builds the call's URL on `server`.
    ///
    /// Pass a token only for `Kind.token` calls.
    func url(at server: HTTPURL, token: Token?) -> HTTPURL {
        var fields = query.map(\.encoded)
        if let token {
            fields.insert("access_token=" + token.secret.percentEncoded(), at: 0)
        }
        var url = server.appending(path: path.text)
        url.query = fields.isEmpty ? nil : fields.joined(separator: "&")
        return url
    }

    func request(to server: HTTPURL, token: Token?, body: [UInt8]) -> CurlRequest {
        CurlRequest(url(at: server, token: token), method: method.rawValue, headers: headers, body: body)
    }
}
