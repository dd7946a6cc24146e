import Basics
import KeeperNode
import Localization
import Logging
import ServiceLifecycle

/// Waits for a request to stop, gives up the lease, and then ends, which shuts the other services down.
struct Handover: Service {
    let stopRequests: AsyncStream<Void>
    let node: NodeService
    /// How long the node goes on serving, so that load balancers can notice that it is no longer ready.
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
