internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore
internal import Logging
internal import NIOCore
internal import NIOHTTP1

/// Answers every request: finds who asks before it looks at what is asked, and turns every failure into an answer.
///
/// No error leaves it. What went wrong on our side is logged once, by the kind of error alone, since its words may hold
/// what must not be seen.
struct KeeperResponder: HTTPResponder {
    typealias Context = KeeperContext

    /// A longer path with its query is refused.
    static let longestTarget = 4096

    let node: NodeName
    let registry: AccessRegistry
    let routes: RouteTable
    let refusals: Refusals
    var proxies = TrustedProxies()
    var readLimits = ReadLimits()
    var certificates = CallerCertificates()
    /// Nil: nothing is told.
    var audit: (any Auditing)?
    /// Where the audit wants some reads.
    var samples: ReadSamples?
    /// Where answers to reads are counted.
    var readCount = ReadCounts().ordinary
    /// Whether the node is on its way out, so that callers should not keep their connections.
    let isDraining: @Sendable () -> Bool
    let logger: Logger

    func respond(to request: Request, context: KeeperContext) async throws -> Response {
        let route = routes.route(at: request.uri.path)
        let footprint = footprint(of: request, by: route, context)
        var response: Response
        do {
            response = try await answer(request, by: route, context.channel, footprint)
            if route?.isRead == true { readCount.note() }
        } catch let failure as RequestFailure {
            response = refuse(request, on: context.channel, by: failure, footprint)
        } catch let failure as DropInFailure {
            response = refuse(request, on: context.channel, by: failure, footprint)
        } catch is HTTPParserError {
            response = RequestFailure(.badRequest, "the body breaks off, or is no HTTP").response
        } catch is CancellationError {
            response = RequestFailure(.serviceUnavailable, "given up", retryAfter: .seconds(1)).response
        } catch {
            // A path that is none of ours may hold anything.
            logger.error(
                "answering failed",
                metadata: ["http.path": "\(route?.path ?? "other")", "error.type": "\(type(of: error))"])
            response = RequestFailure.internalError.response
        }
        tell(of: footprint, by: route, response)
        finish(&response, to: request, by: route)
        return response
    }

    private func answer(
        _ request: Request, by route: Route?, _ channel: any Channel, _ footprint: Footprint?
    ) async throws -> Response {
        guard request.head.path?.utf8.count ?? 0 <= Self.longestTarget else {
            throw RequestFailure(.uriTooLong, "the path and query are longer than \(Self.longestTarget) bytes")
        }
        // A question about the server as a whole, which every server answers and which tells nothing.
        if request.uri.path == "*" { return Response(status: .ok, headers: [.allow: "GET, HEAD, POST, OPTIONS"]) }
        guard let route else {
            _ = try caller(of: request, on: channel, among: registry.entries.clients, footprint)
            throw RequestFailure(.notFound, "there is nothing at this path")
        }
        switch route.access {
        case .anyone(let handle):
            try checkMethod(of: request, route)
            return try await handle()
        case .client(_, _, let dropIn?) where request.isPutAsToWeChat:
            return try await dropIn.answer(request, on: channel, footprint)
        case .client(let scope, let handle, _):
            let asked = try admitted(request, by: route, scope, channel, footprint)
            if scope == .read, let wait = readLimits.admit(asked.client) { throw RequestFailure.readsTooOften(wait) }
            if scope == .operate { try await announce(footprint) }
            return try await handle(asked)
        case .node(let handle):
            return try await handle(request, channel, footprint)
        case .weChat(let dropIn):
            return try await dropIn.answer(request, on: channel, footprint)
        }
    }

    /// The request of a client that may make it.
    func admitted(
        _ request: Request, by route: Route, _ scope: Client.Scope, _ channel: any Channel, _ footprint: Footprint?
    ) throws(RequestFailure) -> ClientRequest {
        let entries = registry.entries
        let client = try caller(of: request, on: channel, among: entries.clients, footprint)
        try checkMethod(of: request, route)
        guard client.scopes.contains(scope) else { throw .lacks(scope) }
        guard request.method != .post || !request.borrowsKeyForAnotherSite else {
            throw RequestFailure(.forbidden, "a page of another site may not use the key that a browser keeps")
        }
        guard scope != .operate || !request.mayBeAForm else {
            throw RequestFailure(
                .unsupportedMediaType, "with Basic authentication a body must have the type application/json")
        }
        return ClientRequest(
            client: client, registry: entries, request: request, channel: channel, footprint: footprint)
    }

    private func checkMethod(of request: Request, _ route: Route) throws(RequestFailure) {
        guard !route.methods.contains(request.method) else { return }
        throw RequestFailure(
            .methodNotAllowed, "this path does not answer that method", headers: [.allow: route.allow])
    }

    /// What every answer carries.
    private func finish(_ response: inout Response, to request: Request, by route: Route?) {
        response.addCommonHeaders(of: node)
        if isDraining() { response.headers[.connection] = "close" }
        if request.method == .head {
            response = response.createHeadResponse()
        } else if request.method == .options, let route, route.methods.contains(.options) {
            response.headers[.allow] = route.allow
            response.headers[.contentType] = nil
            response.body = .init()
        }
    }
}
