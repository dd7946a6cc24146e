import KeeperNode
import ServiceLifecycle

/// Runs the node's loop and its store until the shutdown, and then lets them write the last of the history.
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
