import HTTPServer
import Hummingbird

/// Handles callbacks from WeChat and WeCom.
struct CallbackController: Sendable {
    let receiver: CallbackReceiver

    /// `GET /callback/APPID`.
    func check(_ request: Request, context: RouteContext) -> Response {
        receiver.handleVerification(request, for: context.name, query: context.query, from: context.requester)
    }

    /// `POST /callback/APPID`.
    func push(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        try await receiver.handlePush(request, for: context.name, query: context.query, from: context.requester)
    }
}
