import HTTPServer
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperNode
import WeChatAPI

/// Serves tokens and tickets to application servers, and accepts their reports of rejected tokens.
struct TokenController: Sendable {
    private static let maxReportedTokenBytes = WeChatAPI.maxCredentialBytes

    let tokens: Tokens
    let limiter: RateLimiter

    /// `GET /token`.
    func token(_ request: ReadRequest) throws(APIError) -> JSONResponse {
        let app = try request.requester.app(named: request.query["appid"], by: request.client)
        return response(with: try tokens.reading(of: app), as: "access_token", of: app)
    }

    /// `GET /ticket`.
    func ticket(_ request: ReadRequest) throws(APIError) -> JSONResponse {
        let app = try request.requester.app(named: request.query["appid"], by: request.client)
        let type = try app.ticketType(named: request.query["type"])
        return response(with: try tokens.reading(of: app, ticket: type), as: "ticket", of: app)
    }

    /// `POST /token/refresh`: the caller reports that WeChat rejected this token.
    func report(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let client = try context.requireClient()
        let body = try await request.collectJSON(members: ["appid", "access_token"])
        let app = try context.app(named: body["appid"])
        let token = Token(try body.require("access_token", maxBytes: Self.maxReportedTokenBytes))
        try limiter.admit(client, .reports)

        let result = try await tokens.refresh(app, because: .report(token.fingerprint))
        return Response(response(with: result.reading, as: "access_token", of: app, after: result))
    }

    private func response(
        with reading: Reading,
        as name: String,
        of app: App,
        after refresh: Tokens.RefreshResult? = nil
    ) -> JSONResponse {
        var json = FlatJSON()
        json.add("appid", app.id.rawValue)
        json.add(name, reading.credential.token.secret)
        json.add("expires_in", Int(reading.expiresIn))
        if let refresh {
            json.add("refreshed", refresh.wasRefreshed)
        }
        if refresh?.isStillValid == true {
            json.add("still_valid", true)
        }
        if reading.isStale {
            json.add("stale", true)
        }
        return JSONResponse(json, epoch: reading.credential.epoch)
    }
}
