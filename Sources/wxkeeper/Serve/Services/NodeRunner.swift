import KeeperNode
import ServiceLifecycle

/// Runs the node's loop and store, and lets them flush pending history on shutdown.
struct NodeRunner: Service {
    let node: NodeService

    func run() async {
        await withGracefulShutdownHandler {
            await node.run()
        } onGracefulShutdown: {
            node.stop()
        }
    }
}
