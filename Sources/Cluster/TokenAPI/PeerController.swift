import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperNode

/// Handles requests from other nodes in the cluster.
struct PeerController: Sendable {
    let responder: PeerResponder

    /// `POST /internal/refresh`.
    func handle(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let encrypted = try await request.collectBody(maxBytes: PeerResponder.maxRequestBytes)
        guard let response = await responder.respond(to: encrypted) else {
            throw APIError(.unauthorized, .notAPeer)
        }
        return Response(response, type: "application/octet-stream")
    }
}
