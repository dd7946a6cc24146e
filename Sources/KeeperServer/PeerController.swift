import HTTPTypes
import HummingbirdCore
import KeeperHTTP
import KeeperMessages
import KeeperNode
import Logging

/// Answers the other nodes of the cluster.
struct PeerController: Sendable {
    private let peers: Peers
    private let provider: any Provider
    private let logger: Logger

    init(provider: any Provider, logger: Logger) {
        peers = Peers(secret: provider.secret)
        self.provider = provider
        self.logger = logger
    }

    /// `POST /internal/refresh`.
    func answer(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let sealed = try await request.collectBody(maxBytes: Peers.longestRequest)
        guard let answer = await peers.answer(sealed, provider: provider, logger: logger) else {
            throw Failure(.unauthorized, .notAPeer)
        }
        return Response(answer, type: "application/octet-stream")
    }
}
