package import Alarms
package import HTTPServer
import HTTPTypes
import KeeperConfiguration
import KeeperCore
package import KeeperNode
import ServiceLifecycle

/// Provides the call log's routes, metrics and background tasks.
package struct CallLogService: Service, MetricsSource {
    let traffic: Traffic
    private let node: any NodeView
    private let sections: StatusSections
    private let alarmBoard: AlarmBoard
    private let processDetails: ProcessDetails
    private let controller: TrafficController

    package init(
        traffic: Traffic,
        node: any NodeView,
        sections: StatusSections,
        alarmBoard: AlarmBoard,
        processDetails: ProcessDetails,
        resources: ServerResources
    ) {
        self.traffic = traffic
        self.node = node
        self.sections = sections
        self.alarmBoard = alarmBoard
        self.processDetails = processDetails
        controller = TrafficController(traffic: traffic, node: node, renderQueue: resources.renderQueue)
    }

    package var routes: [Route] {
        let observer = Route.Audience.client(.observe)
        let callFilters = ["search", "client", "appid", "errcode", "failed", "limit"]
        return [
            Route(.get, "/calls", for: observer, parameters: callFilters, use: controller.calls).scoped(),
            Route(
                .get,
                "/usage",
                for: observer,
                parameters: ["day", "client", "appid", "limit"],
                use: controller.usage
            ).scoped(),
        ]
    }

    /// Records calls and raises alarms until the task is cancelled, then flushes any remaining calls.
    package func run() async {
        await traffic.run(
            directory: node.directory,
            sections: sections,
            isStoreWorking: { node.state.isStoreWorking },
            reportKeyUses: processDetails.recordKeyUses,
            alarms: alarmBoard
        )
    }

    package func addMetrics(to metrics: inout MetricsText) {
        let losses = traffic.recorder.losses
        metrics.add(
            "traffic_dropped_total",
            "Requests that may be missing from the call log or usage because the store was unavailable or full.",
            by: "from",
            ["calls": losses.calls, "usage": losses.usage]
        )
    }
}

extension NodeView {
    /// Whether any running node has served requests that it cannot write to the store.
    package var hasUnsavedTraffic: Bool {
        let running = [me] + cluster.peers.map(\.status)
        return running.contains { $0.hasUnsavedKeyUses == true }
    }
}
