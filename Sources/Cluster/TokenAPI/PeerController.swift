import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperNode
import Logging

/// Answers the other nodes of the cluster.
struct PeerController: Sendable {
    private let responder: PeerResponder

    init(provider: any Provider, logger: Logger) {
        responder = PeerResponder(provider: provider, logger: logger)
    }

    /// `POST /internal/refresh`.
    func answer(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let sealed = try await request.collectBody(maxBytes: PeerResponder.maxRequestBytes)
        guard let answer = await responder.answer(sealed) else {
            throw Failure(.unauthorized, .notAPeer)
        }
        return Response(answer, type: "application/octet-stream")
    }
}
