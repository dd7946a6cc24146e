import Basics
import KeeperCore

/// The codes and tokens of users who log in.
struct Users: Sendable {
    struct User {
        let app: String
        let openid: String
    }

    struct Code {
        let user: User
        let expiresAt: Instant
        var isUsed = false
        /// How many requests have carried it.
        var arrivals = 0
    }

    /// After this many codes, all users are forgotten.
    static let maxCodes = 200_000

    var codes: [String: Code] = [:]
    var tokens: [String: (user: User, expiresAt: Instant)] = [:]
    /// The user of each refresh token, and the access token that it renews.
    var refreshTokens: [String: (user: User, token: String)] = [:]

    var repeatedCodes: [String] { codes.filter { $0.value.arrivals > 1 }.map(\.key) }
}

// Follows https://developers.weixin.qq.com/miniprogram/dev/server/API/user-login/api_code2session and
// https://developers.weixin.qq.com/doc/service/api/webdev/access/api_snsaccesstoken.
extension SimulatedWeChat {
    mutating func issueCode(for app: String, openid: String, at now: Instant) -> String {
        if users.codes.count >= Users.maxCodes { users = Users() }
        let code = randomText(length: 32)
        users.codes[code] = Users.Code(user: Users.User(app: app, openid: openid), expiresAt: now + .seconds(300))
        return code
    }

    /// Uses a code up, for a Mini Program's session or a web user's token.
    mutating func exchangeCode(_ request: SimulatedRequest, at now: Instant) throws(Refusal) -> JSONObject {
        guard let id = request.query["appid"], !id.isEmpty else { throw .appIDMissing }
        guard let app = apps[id], app.corporation == nil else { throw .invalidAppID }
        guard let secret = request.query["secret"], !secret.isEmpty else { throw .secretMissing }
        guard secret == app.secret else { throw .invalidSecret }
        guard !app.allowListGuardsLogin || app.admits(request.address) else { throw .addressNotListed }
        guard request.query["grant_type"] == "authorization_code" else { throw .invalidGrantType }
        guard let text = request.code, !text.isEmpty else { throw .codeMissing }
        guard let code = users.codes[text], code.user.app == id else { throw .invalidCode }
        guard !code.isUsed else { throw .codeUsed }
        guard now < code.expiresAt else { throw .codeExpired }
        users.codes[text]?.isUsed = true

        if request.endpoint == .session {
            return ["session_key": randomText(length: 22) + "==", "openid": code.user.openid]
        }
        let token = randomText(length: 110)
        let refreshToken = randomText(length: 110)
        users.refreshTokens[refreshToken] = (code.user, token)
        return grant(token, refreshToken: refreshToken, to: code.user, at: now)
    }

    /// Gives the user's token a new life; it needs no secret.
    mutating func refreshUserToken(_ request: SimulatedRequest, at now: Instant) throws(Refusal) -> JSONObject {
        guard let id = request.query["appid"], !id.isEmpty else { throw .appIDMissing }
        guard request.query["grant_type"] == "refresh_token" else { throw .invalidGrantType }
        let refreshToken = request.query["refresh_token"] ?? ""
        guard let found = users.refreshTokens[refreshToken], found.user.app == id else { throw .invalidRefreshToken }
        return grant(found.token, refreshToken: refreshToken, to: found.user, at: now)
    }

    func userInfo(_ request: SimulatedRequest, at now: Instant) throws(Refusal) -> JSONObject {
        guard let text = request.query["access_token"], !text.isEmpty else { throw .tokenMissing }
        guard let token = users.tokens[text] else { throw .invalidCredential }
        guard now < token.expiresAt else { throw .tokenExpired }
        guard request.query["openid"] == token.user.openid else { throw .invalidOpenID }
        return [
            "openid": token.user.openid, "nickname": "微信用户", "sex": 0, "province": "", "city": "", "country": "",
            "headimgurl": "", "privilege": [String](),
        ]
    }

    private mutating func grant(
        _ token: String,
        refreshToken: String,
        to user: Users.User,
        at now: Instant
    ) -> JSONObject {
        users.tokens[token] = (user, now + lifetime)
        return [
            "access_token": token, "expires_in": lifetime.wholeSeconds, "refresh_token": refreshToken,
            "openid": user.openid, "scope": "snsapi_userinfo",
        ]
    }
}
