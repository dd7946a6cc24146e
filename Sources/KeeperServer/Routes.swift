import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import Logging
import NIOCore

extension KeeperServer {
    /// Every path that a node answers; any other goes to the gateway.
    var routes: [Route] {
        [
            Route(.get, "/token", .client(.read), ["appid"], token),
            Route(.post, "/token/refresh", .client(.refresh), [], reportToken),
            Route(.get, "/ticket", .client(.read), ["appid", "type"], ticket),
            Route(.get, "/jssdk/config", .client(.read), ["appid", "url", "type"], signPage),
            Route(.get, "/card/signature", .client(.read), ["appid", "card_id", "code", "openid"], signCard),

            Route(.get, "/cgi-bin/token", .sdk, [], dropInToken),
            Route(.post, "/cgi-bin/stable_token", .sdk, [], dropInStableToken),
            Route(.get, "/cgi-bin/gettoken", .sdk, [], dropInWeComToken),
            Route(.get, "/cgi-bin/ticket/getticket", .sdk, [], dropInTicket(nil)),
            Route(.get, "/cgi-bin/ticket/get", .sdk, [], dropInTicket(nil)),
            Route(.get, "/cgi-bin/get_jsapi_ticket", .sdk, [], dropInTicket(.jsapi)),

            Route(.get, "/livez", .anyone, [], livez),
            Route(.get, "/readyz", .anyone, [], health),
            Route(.get, "/health", .anyone, [], health),
            Route(.get, "/leader", .anyone, [], leader),
            Route(.get, "/openapi.yaml", .anyone, [], openAPI),

            Route(.get, "/", .client(.observe), [], page),
            Route(.get, "/status", .client(.observe), ["search", "sort", "page", "limit"], status),
            Route(.get, "/history", .client(.observe), ["appid", "limit"], history),
            Route(.get, "/metrics", .client(.observe), ["apps"], metrics),
            Route(.post, "/operate/step-down", .client(.operate), [], stepDown),
            Route(.post, "/operate/refresh", .client(.operate), [], orderRefresh),

            Route(.post, Peers.path, .anyone, [], answerPeer),
        ]
    }

    /// Whether a request's target is in `routes`, with its slashes ignored.
    func lists(_ target: String) -> Bool {
        let letters = target.utf8.prefix { !"?#".utf8.contains($0) }.filter { $0 != UInt8(ascii: "/") }
        return routes.contains { $0.path.utf8.lazy.filter { $0 != UInt8(ascii: "/") }.elementsEqual(letters) }
    }

    /// Finds the route of each request, and turns whatever is thrown into a response.
    func makeRouter() -> @Sendable (Request, any Channel) async throws -> Response {
        let table = Dictionary(uniqueKeysWithValues: routes.map { ($0.path.split(separator: "/"), $0) })
        return { [self] request, channel in
            let (path, context) = (request.uri.path, ServerContext(request, on: channel, access: access))
            do {
                guard let route = table[path.split(separator: "/")], route.ignoresExtraSlashes || path == route.path
                else {
                    return try await serveUnlisted(request, context)
                }
                return try await serve(route, request, context)
            } catch let failure as Failure {
                note(failure, from: context.address)
                return failure.response(in: context.language)
            } catch {
                guard channel.isActive else { throw error }
                let message = Message.internalError(error)
                warn(message)
                return Failure(.internalServerError, message).response(in: context.language)
            }
        }
    }

    /// Checks what the route's row promises, then runs its handler.
    private func serve(_ route: Route, _ request: Request, _ context: ServerContext) async throws -> Response {
        var context = context
        switch route.audience {
        case .anyone: break
        case .sdk: return try await inWeChatStyle(route.handler, request, context)
        // Wechaty's base URL includes /cgi-bin, so it asks for WeChat's /cgi-bin/token here.
        case .client
        where route.path == "/token" && request.headers[.authorization] == nil && context.query["secret"] != nil:
            return try await inWeChatStyle(dropInToken, request, context)
        case .client(let right):
            let client = try context.authenticate(request, isHarmless: right == .observe)
            context.client = client
            connections.noteKey(on: context.channel)
            try client.require(right)
            try context.query.check(against: route.parameters)
            // A refresh returns the token too, so it counts as a read.
            if right == .refresh { try client.require(.read) }
            if right == .read || right == .refresh { try admit(client, .reads) }
        }
        guard route.allowedMethods.contains(request.method) else {
            let allowed = route.allowedMethods.map(\.rawValue).joined(separator: ", ")
            let failure = Failure(.methodNotAllowed, .wrongMethod(allowed: allowed))
            var response = failure.response(in: context.language)
            response.headers[.allow] = allowed
            return response
        }
        return try await route.handler(request, context)
    }

    private func inWeChatStyle(
        _ handler: Route.Handler,
        _ request: Request,
        _ context: ServerContext
    ) async throws -> Response {
        do { return try await handler(request, context) } catch let failure as Failure { throw failure.inWeChatStyle }
    }

    private func serveUnlisted(_ request: Request, _ context: ServerContext) async throws -> Response {
        if let response = try await gateway(request, context) { return response }
        _ = try context.authenticate(request)
        let suggestion = Suggestion.closest(to: request.uri.path, among: routes.map(\.path))
        throw Failure(.notFound, .unknownPath(suggestion: suggestion))
    }

    private func answerPeer(_ request: Request, _ context: ServerContext) async throws -> Response {
        let sealed = try await request.boundedBody(limit: Peers.longestRequest)
        guard let answer = await peers.answer(sealed, provider: provider, logger: logger) else {
            throw Failure(.unauthorized, .notAPeer)
        }
        return Response(answer, type: "application/octet-stream")
    }
}

/// One row of the route table.
struct Route: Sendable {
    typealias Handler = @Sendable (Request, ServerContext) async throws -> Response

    enum Audience: Equatable {
        /// Needs no key, and ignores parameters: health checkers add their own.
        case anyone
        /// Needs a key with this right, and refuses unknown parameters.
        case client(Client.Right)
        /// One of WeChat's paths: the handler checks method and `secret`, and failures come with HTTP 200.
        case sdk
    }

    /// The methods that reach the router; others get 501.
    static let methods: [HTTPRequest.Method] = [.get, .head, .post, .put, .patch, .delete, .options]
    /// WeChat has nothing below these, so an unlisted path there is a misspelling of ours.
    static let ownPrefixes = [
        "/token/", "/ticket/", "/jssdk/", "/status/", "/history/", "/metrics/", "/operate/", "/internal/",
    ]

    let method: HTTPRequest.Method
    let path: String
    let audience: Audience
    /// The names that the query may have.
    let parameters: [String]
    let handler: Handler

    init(
        _ method: HTTPRequest.Method,
        _ path: String,
        _ audience: Audience,
        _ parameters: [String],
        _ handler: @escaping Handler
    ) {
        (self.method, self.path, self.audience) = (method, path, audience)
        (self.parameters, self.handler) = (parameters, handler)
    }

    /// HAProxy's health check uses OPTIONS by default.
    var allowedMethods: [HTTPRequest.Method] {
        method != .get ? [method] : audience == .anyone ? [.get, .head, .options] : [.get, .head]
    }

    /// Programs join base URLs carelessly, but paths that a proxy may want to block have only one spelling.
    var ignoresExtraSlashes: Bool {
        audience != .client(.observe) && audience != .client(.operate) && path != Peers.path
    }
}
