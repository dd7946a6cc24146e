import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages

/// Who sends a call that needs the app's token.
struct Caller {
    let client: Client
    /// The app of its pass; nil if it showed its key.
    var passApp: App?
}

extension KeeperServer {
    /// Whose key or pass a request carries; nil if there is none, or the path looks like a misspelling of ours.
    func caller(of request: Request, to path: WeChatPath, _ context: ServerContext) throws(Failure) -> Caller? {
        guard !Route.ownPrefixes.contains(where: { path.text.utf8.starts(with: $0.utf8) }) else { return nil }
        if let credential = context.query["access_token"] { return try caller(showing: credential, context) }

        guard let header = request.headers[.authorization],
            let client = context.access.holder(authorization: header)?.client
        else { return nil }
        // All of WeChat's paths have two parts or more; `/tokn` deserves our own 404.
        let hasTwoParts = path.text.utf8.dropFirst().contains(UInt8(ascii: "/"))
        guard hasTwoParts else { return nil }
        try context.checkAddress(of: client)
        guard client.can(.call) || path.text.utf8.starts(with: "/cgi-bin/".utf8) else { return nil }
        let isBearer = String(header.prefix(6)).matches("bearer")
        guard isBearer || !mayBeBrowser(request, of: client) else {
            throw Failure(.forbidden, .basicAuthenticationRefused(client: client.id), client: client.id)
        }
        return Caller(client: client)
    }

    /// Whether a browser may have added the Basic credentials by itself.
    ///
    /// Once an operator has logged in to the status page, it adds them to requests from any site, and over plain HTTP
    /// nothing says where such a request comes from. A browser also keeps a password that the page has refused.
    private func mayBeBrowser(_ request: Request, of client: Client) -> Bool {
        if client.can(.observe) || client.can(.operate) { return true }
        let hasBrowserHeader = ["Sec-Fetch-Site", "Origin", "Referer"].contains { request.header($0) != nil }
        return hasBrowserHeader || request.header("User-Agent")?.utf8.starts(with: "Mozilla/".utf8) == true
    }

    /// The client whose key or pass stands in place of a token.
    func caller(showing credential: String, _ context: ServerContext) throws(Failure) -> Caller {
        if let client = context.access.client(key: credential) {
            try context.checkAddress(of: client)
            return Caller(client: client)
        }
        if credential.utf8.starts(with: Pass.prefix.utf8) { return try holder(ofPass: credential, context) }
        // A program that had a real token in its cache recovers on 40001. One that fetches its tokens from WeChat
        // would bring another, without end, and use up the account's quota.
        guard gatewayState.realTokens.admits(context.address) else {
            throw Failure(.forbidden, .realTokenAgain(address: context.address))
        }
        throw Failure(.unauthorized, .realToken, errcode: 40_001)
    }
}
