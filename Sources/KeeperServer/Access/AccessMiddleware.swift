import HTTPTypes
import Hummingbird
import KeeperConfiguration
import KeeperHTTP
import KeeperMessages

/// Checks what a row of the route table demands, before its handler runs.
struct AccessMiddleware: RouterMiddleware {
    let route: Route
    let gatekeeper: Gatekeeper

    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        // The router ignores extra slashes.
        guard route.toleratesExtraSlashes || request.uri.path == route.path else { throw HTTPError(.notFound) }

        var context = context
        switch route.audience {
        case .anyone, .peer:
            break
        case .sdk:
            do {
                return try await next(request, context)
            } catch let failure as Failure {
                throw failure.inWeChatStyle
            }
        case .client(let right):
            // Looking changes and uses up nothing, so other sites may link to the page.
            let isCrossSite = right != .observe && request.mayBeCrossSite
            let header = request.headers[.authorization]
            let client = try gatekeeper.authenticate(header, from: context.requester, isCrossSite: isCrossSite)
            try gatekeeper.authorize(client, for: right, query: context.query, knownParameters: route.parameters)
            context.client = client
        }

        guard route.allowedMethods.contains(request.method) else { return wrongMethod(request) }
        return try await next(request, context)
    }

    private func wrongMethod(_ request: Request) -> Response {
        let allowed = route.allowedMethods.map(\.rawValue).joined(separator: ", ")
        var response = Response(Failure(.methodNotAllowed, .wrongMethod(allowed: allowed)), to: request)
        response.headers[.allow] = allowed
        return response
    }
}
