import Basics
import KeeperNode
import Localization
import Logging
import ServiceLifecycle

/// Waits for a stop request and then releases the lease.
///
/// When this service returns, the others shut down.
struct Handover: Service {
    let stopRequests: AsyncStream<Void>
    let node: NodeService
    /// How long to keep serving, so that load balancers have time to notice that the node is no longer ready.
    let drain: Duration
    let logger: Logger

    func run() async throws {
        // If the group shuts down without a stop request, another service has failed and there is nothing to drain.
        var requests = stopRequests.cancelOnGracefulShutdown().makeAsyncIterator()
        guard await requests.next() != nil else { return }

        logger.log(.shuttingDown, metadata: ["drain": "\(drain.text)"])
        await node.leave()
        try await Task.sleep(for: drain)
    }
}
