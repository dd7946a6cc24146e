import Basics
import FoundationEssentials
import HTTPServer
import HTTPTypes
import Hummingbird
import KeeperConfiguration
import KeeperCore

/// Lets users log in to the console with a key, so that the browser stores a session and never the key.
struct LoginController: Sendable {
    private struct Logout: Encodable {
        /// False if the request had no valid session.
        var ended = false
        var pending: [NodeName] = []
    }

    let sessions: Sessions
    let limiter: RateLimiter
    let recordLogin: ConsoleRoutes.RecordLogin
    let endSession: ConsoleRoutes.EndSession
    /// One for each session, because logouts share a queue with revocations.
    let logoutSlots = Slots(total: 8, perHolder: 1)

    /// `POST /login`.
    ///
    /// A failed login is logged like any other rejected request.
    func logIn(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        try rejectCrossSite(request)
        let body = try await request.collectJSON(members: ["key"])
        let holder = try context.requester.authenticate(body["key"] ?? "", unknown: .loginKeyUnknown)
        try holder.client.require(.observe)
        // Every login is recorded, so apply the one rate limit that all clients have by default.
        try limiter.admit(holder.client, .reports)
        let id = holder.client.id
        await recordLogin(id, context.requester.address)

        // Browsers send a cookie to every port of the host, so bind it to a value that only the console has.
        let proof = Crypto.randomBytes(16).hex
        let session = sessions.issue(to: holder, proof: proof, at: Date.now.unixSeconds)
        var response = Response(json: ["client": id, "proof": proof])
        response.setCookie(cookie(session, maxAge: ConsoleSession.lifetimeSeconds, for: request, context))
        return response
    }

    /// `POST /logout`: ends the request's session on every node, and tells the browser to delete the cookie.
    func logOut(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        try rejectCrossSite(request)
        let directory = context.requester.directory
        let now = Date.now.unixSeconds

        var logout = Logout()
        if let session = request.sessionCredentials.flatMap({ sessions.verify($0, in: directory, at: now) }) {
            guard let slot = logoutSlots.take(for: session.id) else {
                throw APIError(.tooManyRequests, .tooManyInProgress, retryAfter: .seconds(1))
            }
            defer { extendLifetime(slot) }
            logout = Logout(ended: true, pending: await endSession(session))
        } else if request.sessionCredentials != nil {
            try directory.requireComplete()
        }
        var response = Response(json: logout)
        response.setCookie(cookie("", maxAge: 0, for: request, context))
        return response
    }

    private func rejectCrossSite(_ request: Request) throws(APIError) {
        if request.initiator == .otherSite { throw APIError(.forbidden, .crossSite) }
    }

    /// Builds the session cookie.
    ///
    /// `Path` is omitted so that it defaults to the console's directory, even if a proxy adds a prefix.
    private func cookie(_ value: String, maxAge: Int, for request: Request, _ context: RouteContext) -> Cookie {
        Cookie(
            name: Sessions.cookieName,
            value: value,
            maxAge: maxAge,
            secure: isOverTLS(request, context),
            httpOnly: true,
            sameSite: .strict
        )
    }

    /// Whether the browser is using TLS.
    ///
    /// Behind a proxy, this may differ from our own connection.
    private func isOverTLS(_ request: Request, _ context: RouteContext) -> Bool {
        if let page = request.headers[.origin] { return page.hasPrefix("https://") }
        if let scheme = request.headers[.xForwardedProto] { return scheme == "https" }
        return context.requester.directory.configuration.node.tls != nil
    }
}

extension HTTPField.Name {
    fileprivate static let xForwardedProto = Self("X-Forwarded-Proto")!
}
