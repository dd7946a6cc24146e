import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperNode
import Logging

/// Handles requests from the other nodes of the cluster.
struct PeerController: Sendable {
    private let responder: PeerResponder

    init(node: any NodeAPI, logger: Logger) {
        responder = PeerResponder(node: node, logger: logger)
    }

    /// `POST /internal/refresh`.
    func answer(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let sealed = try await request.collectBody(maxBytes: PeerResponder.maxRequestBytes)
        guard let answer = await responder.answer(sealed) else {
            throw APIError(.unauthorized, .notAPeer)
        }
        return Response(answer, type: "application/octet-stream")
    }
}
