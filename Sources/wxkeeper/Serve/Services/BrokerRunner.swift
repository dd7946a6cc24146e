import KeeperConfiguration
import KeeperCore
import KeeperNode
import ServiceLifecycle
import WeChatCallbacks

/// Delivers events and hands their alarms to the node; at a shutdown, it lets the deliveries under way end first.
struct BrokerRunner: Service {
    private static let gracePeriod = Duration.seconds(5)

    let broker: EventBroker
    let node: NodeService

    func run() async throws {
        await withDiscardingTaskGroup { group in
            group.addTask {
                await broker.run(role: { role }, alarms: node.alarmBoard)
            }
            try? await gracefulShutdown()
            await broker.finish(within: Self.gracePeriod)
            group.cancelAll()
        }
    }

    private var role: EventBroker.Role {
        let state = node.state
        let leader = state.leader(at: node.now)?.name
        return EventBroker.Role(leader: leader, isDraining: node.isDraining, isStoreWorking: state.isStoreWorking)
    }
}
