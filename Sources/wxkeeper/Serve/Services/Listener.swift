import HTTPServer
import KeeperConfiguration
import KeeperNode
import KeeperServer
import ServiceLifecycle

/// Runs the HTTP server.
///
/// The server starts after the node first reads the store, and stops when the shutdown grace period ends.
struct Listener: Service {
    /// If Redis is unavailable, the node starts listening after this long anyway, so that it can report the problem.
    private static let firstReadTimeout = Duration.seconds(2)
    /// How long a request has to prove who sent it, once the port has closed.
    ///
    /// By then WeChat has given up on a push. Without this limit, anyone could prolong a restart with a slow request.
    private static let authenticationTimeout = Duration.seconds(6)

    let node: NodeService
    let server: KeeperServer
    let onListening: @Sendable () async -> Void

    /// Serves requests until shutdown.
    ///
    /// - Throws: If the server cannot listen. The lease is released first.
    func run() async throws {
        // Don't listen until the tokens are loaded. A load balancer retries a refused connection on another node, but
        // it would forward a "no token" error to the caller.
        await node.waitForFirstRead(within: Self.firstReadTimeout)
        guard !Task.isShuttingDownGracefully else { return }

        do {
            try await serve()
        } catch {
            // If the node was asked to stop, a server error is not a failure.
            if node.parts.view.isDraining { return }

            await node.leave()
            throw error
        }
    }

    /// Runs the server, which returns after its last response, and cancels it if the grace period ends first.
    private func serve() async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await server.http.run { _ in await onListening() }
            }
            group.addTask {
                try await gracefulShutdown()
                let deadline = ContinuousClock.now + node.parts.view.directory.value.configuration.wechat.gatewayDrain
                try await Task.sleep(for: Self.authenticationTimeout)
                server.http.closeUnauthenticatedConnections()
                try await Task.sleep(until: deadline)
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }
}
