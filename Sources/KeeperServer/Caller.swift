import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperSupport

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
        // Once an operator has opened the status page, the browser adds its password to requests from any site. Over
        // plain HTTP, such a request need not differ from a program's in any header.
        guard String(header.prefix(6)).matches("bearer") else {
            throw Failure(.forbidden, Trouble("gateway.basic", ["client": .text(client.id)]))
        }
        return Caller(client: client)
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
            throw Failure(.forbidden, Trouble("gateway.real-token-again", ["address": "\(context.address)"]))
        }
        throw Failure(.unauthorized, Trouble("gateway.real-token"), errcode: 40_001)
    }
}
