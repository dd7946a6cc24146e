/// The registered apps, and the checks that authenticate them.
///
/// The checks run in the order observed on WeChat and WeCom, because the order determines the errcode.
struct SimulatedApps: Sendable {
    private(set) var byID: [String: SimulatedApp] = [:]
    /// WeCom app ids, keyed by corpid and then by secret.
    private var weComIDs: [String: [String: String]] = [:]

    /// Adds an app, or changes its settings.
    mutating func put(_ app: SimulatedApp) {
        if let old = byID[app.id], let corporation = old.corporation {
            weComIDs[corporation]?[old.secret] = nil
        }
        byID[app.id] = app
        if let corporation = app.corporation {
            weComIDs[corporation, default: [:]][app.secret] = app.id
        }
    }

    /// Checks a request for a classic or stable token.
    func authenticateTokenRequest(_ request: SimulatedRequest) throws(SimulatedError) -> SimulatedApp {
        guard let parameters = request.tokenParameters else { throw .malformedJSON }
        let app = try weChatApp(withID: parameters.appid)
        guard parameters.grantType == "client_credential" else { throw .invalidGrantType }
        try checkSecret(parameters.secret, of: app)
        guard app.allows(request.address) else { throw .addressNotListed }
        return app
    }

    /// Checks a request for a WeCom token.
    ///
    /// WeCom issues tokens to any address, and checks the address only on the calls that use them.
    func authenticateWeComTokenRequest(_ request: SimulatedRequest) throws(SimulatedError) -> SimulatedApp {
        let parameters = request.tokenParameters
        guard let secret = parameters?.secret, !secret.isEmpty else { throw .secretMissing }
        guard let corporation = parameters?.appid, !corporation.isEmpty else { throw .appIDMissing }
        guard let idsBySecret = weComIDs[corporation] else { throw .invalidAppID }
        guard let id = idsBySecret[secret], let app = byID[id] else { throw .invalidCredential }
        return app
    }

    /// Checks a request that exchanges a user's code.
    func authenticateLogin(_ request: SimulatedRequest) throws(SimulatedError) -> SimulatedApp {
        let app = try weChatApp(withID: request.query["appid"])
        try checkSecret(request.query["secret"], of: app)
        if app.allowListAppliesToLogins, !app.allows(request.address) {
            throw .addressNotListed
        }
        return app
    }

    private func weChatApp(withID id: String?) throws(SimulatedError) -> SimulatedApp {
        guard let id, !id.isEmpty else { throw .appIDMissing }
        guard let app = byID[id], !app.isWeCom else { throw .invalidAppID }
        return app
    }

    private func checkSecret(_ secret: String?, of app: SimulatedApp) throws(SimulatedError) {
        guard let secret, !secret.isEmpty else { throw .secretMissing }
        guard secret == app.secret else { throw .invalidSecret }
    }
}
