import Alarms
import HTTPTypes
import Hummingbird

/// Marks unmatched requests on `node.public` as failed, so that a client on the wrong port raises an alarm.
struct PublicPortMiddleware: RouterMiddleware {
    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch let error as HTTPError where error.status == .notFound {
            context.requester.attribution.update { details in
                details.kind = .other
                details.error = .wrongPort
            }
            throw error
        }
    }
}
