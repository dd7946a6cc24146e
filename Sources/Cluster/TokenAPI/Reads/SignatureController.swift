import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore

/// Signs pages and cards, so that clients do not have to handle tickets or implement the algorithm.
struct SignatureController: Sendable {
    private static let maxURLBytes = 2048

    let tokens: Tokens

    /// `GET /jssdk/config`: returns the arguments for `wx.config`, signed as in appendix 1 of WeChat's JS-SDK guide.
    func signPage(_ request: Request, context: RouteContext) throws(APIError) -> Response {
        if PageParameter(inQuery: request.uri.query ?? "").isAmbiguous {
            throw APIError(.badRequest, .urlNotEncoded)
        }
        let app = try context.app(named: context.query["appid"])
        let page = try page(at: context.query.require("url", maxBytes: Self.maxURLBytes), of: app)
        let type = try app.ticketType(named: context.query["type"] ?? "jsapi", among: [.jsapi, .agent])
        let ticket = try tokens.reading(of: app, ticket: type).credential

        let nonce = Crypto.randomBytes(8).hex
        let timestamp = Date.now.unixSeconds
        let signed = "jsapi_ticket=\(ticket.token.secret)&noncestr=\(nonce)&timestamp=\(timestamp)&url=\(page)"

        var json = FlatJSON()
        json.add("appId", app.corporation ?? app.id.rawValue)
        json.add("timestamp", timestamp)
        json.add("nonceStr", nonce)
        json.add("signature", Crypto.sha1(signed.utf8).hex)
        return Response(JSONResponse(json, epoch: ticket.epoch))
    }

    /// `GET /card/signature`: signs the sorted values for `wx.addCard`, as in appendix 4 of the same guide.
    func signCard(_ request: Request, context: RouteContext) throws(APIError) -> Response {
        let app = try context.app(named: context.query["appid"])
        let type = try app.ticketType(named: TicketType.card.rawValue)
        let ticket = try tokens.reading(of: app, ticket: type).credential

        let nonce = Crypto.randomBytes(8).hex
        let timestamp = Date.now.unixSeconds
        let given = ["card_id", "code", "openid"].compactMap { context.query[$0] }
        let values = (given + [nonce, String(timestamp), ticket.token.secret]).map(\.utf8)
        let signed = values.sorted { $0.lexicographicallyPrecedes($1) }.joined()

        var json = FlatJSON()
        json.add("timestamp", timestamp)
        json.add("nonce_str", nonce)
        json.add("signature", Crypto.sha1(signed).hex)
        return Response(JSONResponse(json, epoch: ticket.epoch))
    }

    /// Returns the URL without its fragment.
    ///
    /// - Throws: If the URL is invalid or the app's `js-domains` do not allow it.
    private func page(at url: String, of app: App) throws(APIError) -> String {
        let page = String(utf8: url.utf8.prefix { $0 != UInt8(ascii: "#") })
        let ascii = page.percentEncoded(keeping: ":/?&=@[]%").lowercased()
        guard let parts = URLParts(ascii), isWebAddress(parts) else { throw APIError(.badRequest, .urlInvalid) }
        if app.jsDomains.isEmpty { return page }

        guard app.jsDomains.contains(parts.hosts) else {
            throw APIError(.forbidden, .domainNotAllowed(host: parts.hosts, app: app.id))
        }
        guard !smugglesAnotherPage(ascii) else { throw APIError(.forbidden, .urlSmuggled) }
        return page
    }

    private func isWebAddress(_ parts: URLParts) -> Bool {
        let hasOneHost = HostPort(parts.hosts, defaultPort: 80) != nil
        return ["http", "https"].contains(parts.scheme) && parts.userInfo == nil && hasOneHost
    }

    /// Whether the signature of this URL could also be valid for a page outside `js-domains`.
    ///
    /// We sign `…&noncestr=N&timestamp=T&url=URL`, and nothing in that text is escaped. Take the URL
    /// `https://ours/?a&timestamp=1&url=https://evil/`. The page `https://evil/` can give WeChat the nonce
    /// `N&timestamp=T&url=https://ours/?a` and the timestamp 1, which produce exactly the same text.
    ///
    /// Legitimate pages can also have a `url` parameter that holds a path or a percent-encoded address, so we reject
    /// only the two patterns below.
    private func smugglesAnotherPage(_ url: String) -> Bool {
        let fields = url.split(separator: "&")
        return zip(fields, fields.dropFirst()).contains { previous, field in
            guard field.hasPrefix("url=") else { return false }
            // This catches the form above, no matter how the foreign URL is encoded.
            let followsTimestamp = previous.hasPrefix("timestamp=")
            // With an unencoded URL, the foreign page could put everything before it into its timestamp.
            let hasScheme = field.contains(":")
            return followsTimestamp || hasScheme
        }
    }
}
