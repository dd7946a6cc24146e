import Basics
import HTTPServer
import HTTPTypes
import Hummingbird

/// Serves the console page without a session, because a browser cannot add the proof to a navigation.
///
/// The page contains no data, and the status is still 401.
struct LoginPageMiddleware: RouterMiddleware {
    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await next(request, context)
        } catch let failure as APIError where failure.status == .unauthorized {
            let acceptedTypes = request.headers[.accept] ?? ""
            let wantsPage = Array(acceptedTypes.utf8).contains(text: "text/html")
            guard wantsPage, !request.headers.contains(.authorization) else { throw failure }

            var response = EmbeddedFiles.consolePage()
            response.status = .unauthorized
            response.headers[.wwwAuthenticate] = JSONResponse.bearerChallenge
            return response
        }
    }
}
