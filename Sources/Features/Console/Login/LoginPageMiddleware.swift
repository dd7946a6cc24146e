import HTTPServer
import HTTPTypes
import Hummingbird

/// Gives a browser the page even without a session, because the page has the form to log in with.
///
/// The page holds no data, and the status is 401 all the same.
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
            let wantsPage = request.headers[.accept]?.contains("text/html") == true
            guard wantsPage, !request.headers.contains(.authorization) else { throw failure }

            var response = EmbeddedFiles.consolePage
            response.status = .unauthorized
            response.headers[.wwwAuthenticate] = JSONResponse.bearerChallenge
            return response
        }
    }
}
