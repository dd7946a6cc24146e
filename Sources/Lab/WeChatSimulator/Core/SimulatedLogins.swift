import Basics
import KeeperCore

/// Login codes and user tokens.
///
/// Based on https://developers.weixin.qq.com/miniprogram/dev/server/API/user-login/api_code2session and
/// https://developers.weixin.qq.com/doc/service/api/webdev/access/api_snsaccesstoken.
struct SimulatedLogins: Sendable {
    struct User {
        let app: String
        let openid: String
    }

    struct Code {
        let user: User
        let expiresAt: Instant
        var isUsed = false
        /// How many requests have contained this code.
        var arrivals = 0
    }

    /// A web user's authorization: an access token, and the refresh token that renews it.
    private struct Grant {
        let user: User
        let accessToken: String
        let refreshToken: String
    }

    private struct AccessToken {
        let user: User
        let expiresAt: Instant
    }

    /// After this many codes, all users are dropped to keep memory bounded.
    private static let maxCodes = 200_000
    private static let codeLifetime = Duration.seconds(300)

    private let tokenLifetime: Duration
    private var random: SplitMix64
    private(set) var codes: [String: Code] = [:]
    private var accessTokens: [String: AccessToken] = [:]
    private var grantsByRefreshToken: [String: Grant] = [:]

    init(tokenLifetime: Duration, seed: UInt64) {
        self.tokenLifetime = tokenLifetime
        self.random = SplitMix64(seed: seed)
    }

    /// The codes that appeared in more than one request.
    var repeatedCodes: [String] { codes.filter { $0.value.arrivals > 1 }.map(\.key) }

    mutating func issueCode(for app: String, openid: String, at now: Instant) -> String {
        if codes.count >= Self.maxCodes {
            codes = [:]
            accessTokens = [:]
            grantsByRefreshToken = [:]
        }
        let code = random.hexDigits(count: 32)
        codes[code] = Code(user: User(app: app, openid: openid), expiresAt: now + Self.codeLifetime)
        return code
    }

    mutating func countArrival(of code: String) {
        codes[code]?.arrivals += 1
    }

    /// Redeems a code for a Mini Program session or a web user's token.
    mutating func exchangeCode(
        in request: SimulatedRequest,
        for app: SimulatedApp,
        at now: Instant
    ) throws(SimulatedError) -> OrderedJSON {
        guard request.query["grant_type"] == "authorization_code" else { throw .invalidGrantType }
        guard let value = request.loginCode, !value.isEmpty else { throw .codeMissing }
        guard let code = codes[value], code.user.app == app.id else { throw .invalidCode }
        guard !code.isUsed else { throw .codeUsed }
        guard now < code.expiresAt else { throw .codeExpired }
        codes[value]?.isUsed = true

        if request.endpoint == .session {
            return ["session_key": random.hexDigits(count: 22) + "==", "openid": code.user.openid]
        }
        let grant = Grant(
            user: code.user,
            accessToken: random.base64URL(count: 110),
            refreshToken: random.base64URL(count: 110)
        )
        grantsByRefreshToken[grant.refreshToken] = grant
        return activate(grant, at: now)
    }

    /// Renews the user's token.
    ///
    /// WeChat does not require the secret for this.
    mutating func refreshToken(in request: SimulatedRequest, at now: Instant) throws(SimulatedError) -> OrderedJSON {
        guard let id = request.query["appid"], !id.isEmpty else { throw .appIDMissing }
        guard request.query["grant_type"] == "refresh_token" else { throw .invalidGrantType }
        let refreshToken = request.query["refresh_token", default: ""]
        guard let grant = grantsByRefreshToken[refreshToken], grant.user.app == id else { throw .invalidRefreshToken }
        return activate(grant, at: now)
    }

    func checkToken(in request: SimulatedRequest, at now: Instant) throws(SimulatedError) {
        guard let value = request.query["access_token"], !value.isEmpty else { throw .tokenMissing }
        guard let token = accessTokens[value] else { throw .invalidCredential }
        guard now < token.expiresAt else { throw .tokenExpired }
        guard request.query["openid"] == token.user.openid else { throw .invalidOpenID }
    }

    func userInfo(for request: SimulatedRequest, at now: Instant) throws(SimulatedError) -> OrderedJSON {
        try checkToken(in: request, at: now)
        return [
            "openid": request.query["openid"],
            "nickname": "微信用户",
            "sex": 0,
            "province": "",
            "city": "",
            "country": "",
            "headimgurl": "",
            "privilege": [String](),
        ]
    }

    /// Resets the access token's expiry, and returns the response body.
    private mutating func activate(_ grant: Grant, at now: Instant) -> OrderedJSON {
        accessTokens[grant.accessToken] = AccessToken(user: grant.user, expiresAt: now + tokenLifetime)
        return [
            "access_token": grant.accessToken,
            "expires_in": tokenLifetime.wholeSeconds,
            "refresh_token": grant.refreshToken,
            "openid": grant.user.openid,
            "scope": "snsapi_userinfo",
        ]
    }
}
