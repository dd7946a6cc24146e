import Gateway
import HTTPServer
import KeeperNode
import KeeperServer
import ServiceLifecycle

/// Runs the HTTP server, from the node's first read of the store until the shutdown's grace period ends.
struct Listener: Service {
    /// If Redis is unavailable, the node starts listening after this long anyway, so that it can report the problem.
    private static let firstReadTimeout = Duration.seconds(2)

    let node: NodeService
    let server: KeeperServer
    let onListening: @Sendable () -> Void

    /// Throws if the server cannot listen, after it has given up the lease.
    func run() async throws {
        // A load balancer retries a refused connection elsewhere, but would pass "no token" on to the caller.
        await node.waitForFirstRead(within: Self.firstReadTimeout)
        guard !Task.isShuttingDownGracefully else { return }

        do {
            try await serve()
        } catch {
            // If the node was asked to stop, a server error is not a failure.
            if node.isDraining { return }

            await node.leave()
            throw error
        }
    }

    /// Cancels the server when the grace period ends, because it would otherwise wait for its slowest caller.
    private func serve() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await server.http.run { _ in onListening() }
            }
            group.addTask {
                try await gracefulShutdown()
                try await server.gateway.waitForCalls()
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}
