internal import CNotify
internal import KeeperCore
internal import KeeperHTTP
internal import KeeperNode
internal import ServiceLifecycle

/// What has started this program as a service and wants to hear how it is: systemd, for a unit of `Type=notify`.
///
/// Without a service manager, nothing happens.
enum ServiceManager {
    /// What a node tells.
    enum News {
        /// It answers callers, and goes by its configuration.
        case serving
        /// It reads its configuration again; `serving` follows, also if there was a mistake in it.
        case reloading
        /// It hands over, and will have ended after so long.
        case leaving(within: Duration)
    }

    static func tell(_ news: News) {
        switch news {
        case .serving: cnotify_ready()
        case .reloading: cnotify_reloading()
        case .leaving(let limit): cnotify_stopping(UInt64(limit / .microseconds(1)))
        }
    }

    /// Tells for as long as the node's loop turns, so that a node that is stuck is killed and started again.
    struct Watchdog: Service {
        private let node: NodeService
        private let period: Duration

        /// Nil if the service manager does not want to hear it.
        init?(of node: NodeService) {
            let limit = cnotify_watchdog()
            guard limit > 0 else { return nil }
            self.node = node
            period = .microseconds(Int64(clamping: limit / 3))
        }

        func run() async {
            await cancelWhenGracefulShutdown {
                repeat {
                    if node.idleTime() < Schedule.stuckAfter { cnotify_alive() }
                } while (try? await Task.sleep(for: period)) != nil
            }
        }
    }
}
