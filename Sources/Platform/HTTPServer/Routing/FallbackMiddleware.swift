import Alarms
import Basics
import HTTPTypes
import Hummingbird

/// Passes unmatched requests to the fallback, and responds with 404 if the fallback does not handle them.
struct FallbackMiddleware: RouterMiddleware {
    let fallback: RouteTable.Fallback
    let gatekeeper: Gatekeeper
    /// The paths that a 404 response can suggest.
    let knownPaths: [String]

    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch let error as HTTPError where error.status == .notFound {
            return try await respondWithoutRoute(to: request, context: context)
        }
    }

    private func respondWithoutRoute(to request: Request, context: RouteContext) async throws(APIError) -> Response {
        if let response = await fallback(request, context) {
            return response
        }
        let attribution = context.requester.attribution
        attribution.update { details in
            details.kind = .other
            details.error = .unknownPath(suggestion: nil)
        }

        // Suggest a path only to an authenticated client.
        let header = request.headers[.authorization]
        _ = try gatekeeper.authenticate(header, from: context.requester, isCrossSite: request.initiator == .otherSite)
        let suggestion = Suggestion.closest(to: request.uri.path, among: knownPaths)
        attribution.update { $0.error = .unknownPath(suggestion: suggestion) }
        throw APIError(.notFound, .unknownPath(suggestion: suggestion))
    }
}
