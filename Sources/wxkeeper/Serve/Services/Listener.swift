import Gateway
import HTTPServer
import KeeperNode
import KeeperServer
import ServiceLifecycle

/// Runs the HTTP server from the node's first read of the store until the shutdown has waited long enough for calls.
struct Listener: Service {
    /// Without Redis the node listens all the same after this long, so that it can say what is wrong.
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
            // A node that was asked to stop has not failed, however its server ends.
            if node.isDraining { return }

            await node.leave()
            throw error
        }
    }

    /// Left to itself, the server would wait for its slowest caller, so it is cancelled when the time for calls is up.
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
