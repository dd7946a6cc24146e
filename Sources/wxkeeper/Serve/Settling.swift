internal import KeeperCore
internal import KeeperHTTP
internal import KeeperNode
internal import ServiceLifecycle

/// Gives back what only the start needed, once it is over, and from then on what callers needed who are gone.
///
/// A start runs twice as much code as the years after it, and it reads the configuration. A node that is not ready for
/// minutes has not started yet.
struct Settling: Service {
    let node: NodeService

    /// How often it is looked whether the node is ready: nothing tells it, and nothing waits for this.
    private static let period = Duration.seconds(5)
    /// How often it is looked for more: the allocator gives nothing back by itself but the end of its heap, and a crowd
    /// of callers leaves holes; and the code that fetched a thousand tokens is not run again for an hour.
    private static let rest = Duration.seconds(30)

    func run() async {
        await cancelWhenGracefulShutdown {
            repeat {
                guard (try? await Task.sleep(for: Self.period)) != nil else { return }
            } while !node.health().isReady
            Memory.giveBack()
            while (try? await Task.sleep(for: Self.rest)) != nil { Memory.giveBack() }
        }
    }
}
