import CurlClient
import KeeperCore
import Threads

/// Sends HTTP requests to other nodes, over a limited number of connections to each.
///
/// The limit is per node, so that requests to a frozen leader cannot delay those to its successor.
struct PeerTransport: Sendable {
    private let curl: CurlClient
    private let limiter: ConcurrencyLimiter

    init(curl: CurlClient, connectionsPerNode: Int) {
        self.curl = curl
        limiter = ConcurrencyLimiter(limit: connectionsPerNode)
    }

    /// Sends a request.
    ///
    /// The timeout includes the time spent waiting for a connection.
    func send(_ request: CurlRequest, to node: NodeStatus, timeout: Duration) async throws(CurlError) -> CurlResponse {
        let deadline = ContinuousClock.now + timeout
        let response = try await limiter.run(for: node.address, before: deadline) { () throws(CurlError) in
            try await curl.send(request, before: deadline)
        }
        guard let response else { throw CurlError(.busy, "timed out waiting for earlier requests to this node") }
        return response
    }
}
