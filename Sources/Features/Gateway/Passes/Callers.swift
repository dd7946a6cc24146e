import Basics
package import HTTPServer
import HTTPTypes
import HummingbirdCore
package import KeeperConfiguration
import TokenAPI

/// Who sends a call that needs the app's token.
package struct Caller {
    package let client: Client
    /// The app of its pass; nil if it showed its key.
    package var passApp: App?
}

/// Finds out whose pass or key a call carries.
package struct Callers: Sendable {
    private let passes: PassIssuer
    private let limiter: RateLimiter
    /// Counts requests with an `access_token` that is neither a key nor a pass.
    private let realTokens = AddressLimiter(3, per: .seconds(60))

    package init(passes: PassIssuer, limiter: RateLimiter) {
        self.passes = passes
        self.limiter = limiter
    }

    /// The client whose key or pass stands in place of a token.
    package func caller(showing credential: String, from requester: Requester) throws(Failure) -> Caller {
        let directory = requester.directory
        if let holder = requester.holder(ofKey: credential) {
            try requester.accept(as: holder)
            return Caller(client: holder.client)
        }
        if credential.utf8.starts(with: Pass.prefix.utf8) {
            let (pass, holder) = try passes.verify(credential, from: requester)
            try requester.accept(as: holder)
            let app = try directory.app(id: pass.app, calledBy: holder.client)
            requester.attribution.note(app: app)
            return Caller(client: holder.client, passApp: app)
        }

        // A program that had a real token in its cache recovers on 40001. One that fetches its tokens from WeChat
        // would bring another, without end, and use up the account's quota.
        let address = requester.address
        guard realTokens.admits(address) else { throw Failure(.forbidden, .realTokenAgain(address: address)) }
        throw Failure(.unauthorized, .realToken, errcode: 40_001)
    }

    /// Who sends a request that has no route; nil if it is no call to WeChat, and gets the server's own 401 or 404.
    func caller(
        of request: Request,
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester
    ) throws(Failure) -> Caller? {
        if let credential = query["access_token"] {
            return try caller(showing: credential, from: requester)
        }
        if let client = try client(inHeaderOf: request, to: path, from: requester) {
            return Caller(client: client)
        }
        // SDKs append `access_token` last, so it may be among the parameters that have not been parsed.
        guard !query.areTooMany else { throw Failure(.forbidden, .malformedCall(client: nil)) }
        return nil
    }

    /// The client whose key is in `Authorization`; nil without one, or if it has probably misspelled a path of ours.
    private func client(
        inHeaderOf request: Request,
        to path: WeChatPath,
        from requester: Requester
    ) throws(Failure) -> Client? {
        guard let authorization = request.headers[.authorization].flatMap(Authorization.init) else { return nil }
        guard let holder = requester.holder(of: authorization) else { return nil }
        let client = holder.client
        guard isMeantForWeChat(path, by: client) else { return nil }

        try requester.accept(as: holder)
        if authorization.isBasic, mayBeBrowser(request, of: client) {
            throw client.refusal(.basicAuthenticationRefused(client: client.id))
        }
        return client
    }

    private func isMeantForWeChat(_ path: WeChatPath, by client: Client) -> Bool {
        // All of WeChat's paths have two segments or more; `/tokn` deserves our own 404.
        guard path.segmentCount >= 2 else { return false }
        // A client that cannot call is told so only where it surely meant WeChat.
        return client.can(.call) || path.hasPrefix("/cgi-bin/")
    }

    /// Whether a browser may have added the Basic credentials by itself.
    ///
    /// Once an operator has logged in to the status page, it adds them to requests from any site, and over plain HTTP
    /// nothing says where such a request comes from. A browser also keeps a password that the page has refused.
    private func mayBeBrowser(_ request: Request, of client: Client) -> Bool {
        let mayUseStatusPage = client.can(.observe) || client.can(.operate)
        let hasBrowserName = request.headers[.userAgent]?.hasPrefix("Mozilla/") == true
        return mayUseStatusPage || request.hasBrowserHeader || hasBrowserName
    }
}

extension Callers: PassProvider {
    package var announcedSeconds: Int { PassIssuer.announcedSeconds }

    package func issue(for app: App, to holder: Directory.KeyHolder) -> String {
        passes.issue(for: app, to: holder)
    }

    package func app(openedBy accessToken: String, for request: ReadRequest) throws(Failure) -> App? {
        let directory = request.requester.directory
        let isPass = accessToken.utf8.starts(with: Pass.prefix.utf8)
        guard isPass || directory.holder(ofKey: accessToken)?.client.can(.call) == true else { return nil }

        let caller = try caller(showing: accessToken, from: request.requester)
        let client = caller.client
        try limiter.admit(client, .reads)
        guard client.can(.read) || client.mayCall(path: request.path) else {
            throw client.refusal(.pathNotAllowed(client: client.id, path: request.path))
        }
        if let app = caller.passApp { return app }
        return try directory.app(id: request.query["from_appid"], calledBy: client)
    }
}

extension Directory {
    /// The app that a call is for: the one with this id, or else the client's only one; every refusal is a 403.
    package func app(id: String?, calledBy client: Client) throws(Failure) -> App {
        do {
            return try app(id: id, for: client)
        } catch {
            switch error {
            case .ambiguous: throw client.refusal(.appAmbiguous(client: client.id))
            case .notKept: throw client.refusal(.appNotKept)
            case .notAllowed: throw client.refusal(.appNotAllowed(client: client.id))
            }
        }
    }
}
