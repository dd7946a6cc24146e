import Basics

/// The simulated endpoints, under their names in the control API.
package enum SimulatedEndpoint: String, Sendable, CaseIterable {
    case token
    case stableToken = "stable_token"
    case weComToken = "gettoken"
    case ticket = "getticket"
    case corporationTicket = "get_jsapi_ticket"
    case agentTicket = "ticket_get"
    case domainIP = "get_api_domain_ip"
    case session = "jscode2session"
    case userToken = "oauth2_access_token"
    case userTokenRefresh = "oauth2_refresh_token"
    case userInfo = "userinfo"
    case userTokenCheck = "sns_auth"
    case robot
    case robotUpload = "robot_upload"
    case message, upload, download, echo, unknown

    init(path: String) {
        self =
            switch path {
            case "/cgi-bin/token": .token
            case "/cgi-bin/stable_token": .stableToken
            case "/cgi-bin/gettoken": .weComToken
            case "/cgi-bin/ticket/getticket": .ticket
            case "/cgi-bin/get_jsapi_ticket": .corporationTicket
            case "/cgi-bin/ticket/get": .agentTicket
            case "/cgi-bin/get_api_domain_ip", "/cgi-bin/getcallbackip": .domainIP
            case "/cgi-bin/media/upload", "/cgi-bin/material/add_material": .upload
            case "/cgi-bin/media/get", "/wxa/getwxacode", "/wxa/getwxacodeunlimit": .download
            case "/cgi-bin/material/get_material": .download
            case "/sns/jscode2session": .session
            case "/sns/oauth2/access_token": .userToken
            case "/sns/oauth2/refresh_token": .userTokenRefresh
            case "/sns/userinfo": .userInfo
            case "/sns/auth": .userTokenCheck
            case "/cgi-bin/webhook/send": .robot
            case "/cgi-bin/webhook/upload_media": .robotUpload
            case "/cgi-bin/echo": .echo
            default: path.hasPrefix("/cgi-bin/message/") ? .message : .unknown
            }
    }
}

/// An HTTP request as plain data.
struct SimulatedRequest: Sendable {
    let method: String
    let target: String
    let path: String
    let query: [String: String]
    let endpoint: SimulatedEndpoint
    var address = "127.0.0.1"
    /// By lowercase name.
    var headers: [String: String] = [:]
    /// The body, up to `bodyLimit`.
    var body: [UInt8] = []
    /// The length of the whole body.
    var length = 0

    init(_ method: String, _ target: String) {
        (self.method, self.target) = (method, target)
        path = String(decoding: target.utf8.prefix { $0 != UInt8(ascii: "?") }, as: UTF8.self)
        let fields = Form.fields(Array(target.utf8.dropFirst(path.utf8.count + 1)))
        query = Dictionary(fields.map { ($0.0, $0.1) }) { first, _ in first }
        endpoint = SimulatedEndpoint(path: path)
    }

    /// The user's code, if this is a login.
    var code: String? {
        switch endpoint {
        case .session: query["js_code"]
        case .userToken: query["code"]
        default: nil
        }
    }

    /// An upload is only counted, unless the caller wants its digest.
    var bodyLimit: Int { endpoint != .upload ? 1 << 20 : query["sha256"] == nil ? 0 : 64 << 20 }

    func decodeBody<Value: Decodable>(as type: Value.Type) -> Value? {
        try? JSON.decode(type, from: body, snakeCase: true)
    }
}

enum Reply {
    case json(JSONObject)
    case picture(bytes: Int)
}

/// A JSON object that keeps the order of its fields and leaves out those that are nil.
struct JSONObject: ExpressibleByDictionaryLiteral, CustomStringConvertible, Sendable {
    /// Names with JSON text.
    var fields: [(name: String, value: String)]

    static let success: Self = ["errcode": 0, "errmsg": "ok"]

    init(dictionaryLiteral fields: (String, Any?)...) { self.init(fields) }

    init(_ fields: [(String, Any?)]) {
        self.fields = fields.compactMap { name, value in value.map { (name, Self.text(of: $0)) } }
    }

    var description: String { "{" + fields.map { JSON.quoted($0.name) + ":" + $0.value }.joined(separator: ",") + "}" }

    func adding(_ other: Self) -> Self {
        var sum = self
        sum.fields += other.fields
        return sum
    }

    private static func text(of value: Any) -> String {
        switch value {
        case let string as String: JSON.quoted(string)
        case let list as [Any]: "[" + list.map(text).joined(separator: ",") + "]"
        default: "\(value)"
        }
    }
}

/// WeChat's errcodes; the texts are those of published responses and of WeChat's own tables.
enum Refusal: Int, Error {
    case invalidCredential = 40001
    case invalidGrantType = 40002
    case invalidOpenID = 40003
    case invalidMedia = 40007
    case invalidAppID = 40013
    case invalidToken = 40014
    case invalidCode = 40029
    case invalidRefreshToken = 40030
    case invalidParameter = 40058
    case invalidURL = 40066
    case invalidArguments = 40097
    case invalidSecret = 40125
    case codeUsed = 40163
    case addressNotListed = 40164
    case tokenMissing = 41001
    case appIDMissing = 41002
    case secretMissing = 41004
    case mediaMissing = 41005
    case codeMissing = 41008
    case tokenExpired = 42001
    case codeExpired = 42003
    case getRequired = 43001
    case postRequired = 43002
    case dailyQuota = 45009
    case minuteQuota = 45011
    case malformedJSON = 47001
    case addressNotTrusted = 60020
    case invalidRobot = 93000

    func text(for address: String, isWeCom: Bool) -> String {
        switch self {
        case .invalidCredential: "invalid credential" + (isWeCom ? "" : ", access_token is invalid or not latest")
        case .invalidGrantType: "invalid grant_type"
        case .invalidOpenID: "invalid openid"
        case .invalidMedia: "invalid media_id"
        case .invalidAppID: isWeCom ? "invalid corpid" : "invalid appid"
        case .invalidToken: "invalid access_token"
        case .invalidCode: "invalid code,"
        case .invalidRefreshToken: "invalid refresh_token"
        case .invalidParameter: "invalid Request Parameter"
        case .invalidURL: "invalid url"
        case .invalidArguments: "invalid args"
        case .invalidSecret: "invalid appsecret,"
        case .codeUsed: "code been used,"
        case .addressNotListed: "invalid ip \(address) ipv6 ::ffff:\(address), not in whitelist"
        case .tokenMissing: "access_token missing"
        case .appIDMissing: isWeCom ? "corpid missing" : "appid missing"
        case .secretMissing: isWeCom ? "corpsecret missing" : "appsecret missing"
        case .mediaMissing: "media data missing"
        case .codeMissing: "missing code"
        case .tokenExpired: "access_token expired"
        case .codeExpired: "code expired"
        case .getRequired: "require GET method"
        case .postRequired: "require POST method"
        case .dailyQuota: "reach max api daily quota limit"
        case .minuteQuota: "api minute-quota reach limit, must slower, retry next minute"
        case .malformedJSON: "data format error"
        case .addressNotTrusted: "not allow to access from your ip"
        case .invalidRobot: "invalid webhook url"
        }
    }
}
