import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import NIOCore

/// What a handler knows about its request: who asks, from where, and for what.
struct ServerContext {
    let channel: any Channel
    /// The configuration as it was when the request arrived.
    let access: Access
    /// The caller's address, behind any trusted proxies.
    let address: IPAddress
    let language: Language
    let query: Fields
    /// Whose key the request carries; set on every route that needs one.
    var client: Client?

    init(_ request: Request, on channel: any Channel, access: Access) {
        (self.channel, self.access) = (channel, access)
        address = access.address(of: channel, forwardedFor: request.header("X-Forwarded-For"))
        language = Language(tag: request.headers[.acceptLanguage])
        query = Fields(query: request.uri.query ?? "")
    }

    /// The client in `Authorization`; throws 401 without one, and 403 if it may not send this request from here.
    /// - Parameter isHarmless: whether the request changes and uses up nothing, so that other sites may link to it.
    func authenticate(_ request: Request, isHarmless: Bool = false) throws(Failure) -> Client {
        guard let header = request.headers[.authorization] else { throw .keyMissing }
        guard let client = access.holder(authorization: header)?.client else {
            throw Failure(.unauthorized, .keyUnknown)
        }
        try checkAddress(of: client)
        // A browser adds the status page's password to requests from any site.
        if String(header.prefix(5)).matches("basic"), !isHarmless, request.mayBeCrossSite {
            throw Failure(.forbidden, .crossSite)
        }
        return client
    }

    /// Throws 403 unless the client's `from` allows the caller's address.
    func checkAddress(of client: Client) throws(Failure) {
        guard !client.mayConnect(from: address) else { return }
        throw Failure(
            .forbidden,
            .addressNotAllowed(client: client.id, address: address),
            client: client.id
        )
    }

    /// The app with this name, or the client's only one; only a client of all apps learns that one does not exist.
    func app(named name: String?) throws(Failure) -> App {
        guard let client else { throw .keyMissing }
        guard let name = name ?? access.onlyApp(of: client)?.rawValue else {
            throw Failure(.badRequest, .appidRequired)
        }
        if let app = access.app(name), client.mayUse(app.id) { return app }
        // The name is not quoted: it may be a secret in the wrong place.
        throw client.apps == nil
            ? Failure(.notFound, .appNotKept)
            : Failure(.forbidden, .appNotAllowed(client: client.id), client: client.id)
    }

    /// Lets a known caller stream a large body: sends `100 Continue`, and times out only when nothing moves.
    func acceptBody() { channel.triggerUserOutboundEvent(Connection.AcceptBody(), promise: nil) }
}

extension Client {
    /// Throws 403 unless the client has the right.
    func require(_ right: Right) throws(Failure) {
        guard !can(right) else { return }
        throw Failure(.forbidden, .rightMissing(client: id, right: right.rawValue), client: id)
    }
}

extension Request {
    /// Whether a browser may have sent it on behalf of another site's page.
    var mayBeCrossSite: Bool {
        if let site = header("Sec-Fetch-Site") { return site != "same-origin" && site != "none" }
        // Over plain HTTP browsers send no Sec-Fetch-Site.
        if let page = headers[.origin] ?? headers[.referer] {
            return URLParts(page)?.hosts.lowercased() != head.authority?.lowercased()
        }
        return uri.path.hasPrefix("/operate/") && headers[.contentType]?.hasPrefix("application/json") == false
    }
}
