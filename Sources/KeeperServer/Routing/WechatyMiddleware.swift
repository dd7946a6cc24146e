import FoundationEssentials
import HTTPTypes
import Hummingbird
import KeeperHTTP
import KeeperTraffic

/// Wechaty's base URL includes `/cgi-bin`, so it asks for WeChat's `/cgi-bin/token` at our `/token`.
struct WechatyMiddleware: RouterMiddleware {
    /// The route that it stands in front of.
    static let path = "/token"

    let dropIn: DropInController
    let recorder: TrafficRecorder

    @concurrent
    func handle(
        _ request: Request,
        context: RouteContext,
        next: @concurrent (Request, RouteContext) async throws -> Response
    ) async throws -> Response {
        guard !request.headers.contains(.authorization), context.query["secret"] != nil else {
            return try await next(request, context)
        }
        do throws(Failure) {
            let response = try await dropIn.token(ReadRequest(request, to: "/cgi-bin/token", context: context))
            recorder.noteRead(at: Self.path, by: context.requester, hasFailed: false)
            return Response(response)
        } catch {
            recorder.noteRead(at: Self.path, by: context.requester, hasFailed: true)
            throw error.inWeChatStyle
        }
    }
}
