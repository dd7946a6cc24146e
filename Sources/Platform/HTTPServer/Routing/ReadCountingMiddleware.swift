import FoundationEssentials
import HTTPTypes
import Hummingbird

/// Counts the reads that the router handles.
///
/// The `ReadResponder` counts fast-path reads.
struct ReadCountingMiddleware: RouterMiddleware {
    let path: String
    let observer: any RequestObserver

    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        do {
            let response = try await next(request, context)
            observer.recordRead(at: path, by: context.requester, hasFailed: response.status != .ok)
            return response
        } catch {
            observer.recordRead(at: path, by: context.requester, hasFailed: true)
            throw error
        }
    }
}
