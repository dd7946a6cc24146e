import Basics

/// An HTTP request as plain data.
struct SimulatedRequest: Sendable {
    /// Token request parameters.
    ///
    /// For WeCom, `appid` is the corpid.
    struct TokenParameters: Decodable {
        var appid: String?
        var secret: String?
        var grantType: String?
        var forceRefresh: Bool?
    }

    let method: String
    let target: String
    let path: String
    /// The query parameters.
    ///
    /// If a name is repeated, the first value wins.
    let query: [String: String]
    let endpoint: SimulatedEndpoint
    var address = "127.0.0.1"
    /// The headers, with lowercase names.
    var headers: [String: String] = [:]
    /// The body, truncated to fit `maxBodyBytes`.
    var body: [UInt8] = []
    /// The length of the whole body in bytes.
    var bodyLength = 0

    init(_ method: String, _ target: String) {
        let pathBytes = target.utf8.prefix { $0 != UInt8(ascii: "?") }
        let queryBytes = target.utf8.dropFirst(pathBytes.count + 1)
        let fields = Form.fields(ArraySlice(queryBytes)).map { ($0.name, $0.value) }

        self.method = method
        self.target = target
        self.path = String(decoding: pathBytes, as: UTF8.self)
        self.query = Dictionary(fields, uniquingKeysWith: { first, _ in first })
        self.endpoint = SimulatedEndpoint(path: path)
    }

    /// The name of the sending node, or nil if the caller is not wxkeeper.
    var node: String? { headers["x-wxkeeper-node"] }

    /// Nil if this is not a token request, or if its JSON is malformed.
    var tokenParameters: TokenParameters? {
        switch endpoint {
        case .token: TokenParameters(appid: query["appid"], secret: query["secret"], grantType: query["grant_type"])
        case .stableToken: decodeBody(as: TokenParameters.self)
        case .weComToken: TokenParameters(appid: query["corpid"], secret: query["corpsecret"])
        default: nil
        }
    }

    /// The user's code, if this is a login.
    var loginCode: String? {
        switch endpoint {
        case .session: query["js_code"]
        case .userToken: query["code"]
        default: nil
        }
    }

    /// How much of the body is kept.
    ///
    /// For an upload only the length is kept, unless the caller asks for its digest.
    var maxBodyBytes: Int {
        let megabyte = 1 << 20
        guard endpoint == .upload else { return megabyte }
        return query["sha256"] == nil ? 0 : 64 * megabyte
    }

    func decodeBody<Value: Decodable>(as type: Value.Type) -> Value? {
        try? JSON.decode(type, from: body, snakeCase: true)
    }
}
