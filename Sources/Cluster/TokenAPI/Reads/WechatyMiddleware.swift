import Alarms
import FoundationEssentials
import HTTPServer
import HTTPTypes
import Hummingbird

/// Routes Wechaty's token requests to the drop-in endpoint.
///
/// Wechaty's base URL includes `/cgi-bin`, so its requests for `/cgi-bin/token` arrive at `/token`.
struct WechatyMiddleware: RouterMiddleware {
    let dropIn: DropInController

    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        guard !request.headers.contains(.authorization), context.query["secret"] != nil else {
            return try await next(request, context)
        }
        context.requester.attribution.update { details in
            details.kind = .token
            details.path = "/token"
        }
        do throws(APIError) {
            return try await Response(dropIn.token(ReadRequest(request, to: "/cgi-bin/token", context: context)))
        } catch {
            throw error.inWeChatStyle
        }
    }
}
