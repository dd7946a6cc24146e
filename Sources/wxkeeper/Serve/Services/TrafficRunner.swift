import KeeperCore
import KeeperNode
import KeeperTraffic
import ServiceLifecycle

/// Records the traffic and hands its alarms to the node; when it is cancelled, it writes the last calls.
struct TrafficRunner: Service {
    let traffic: Traffic
    let node: NodeService

    func run() async {
        await traffic.run(
            directory: node.directory,
            isStoreWorking: { node.state.isStoreWorking },
            alarms: node.alarmBoard
        )
    }
}
