import KeeperCore

/// The two kinds of load balancer, without the delay of their health checks.
enum SimulatedBalancer: CaseIterable {
    /// Like the supplied HAProxy: prefers the nodes that pass `/readyz?strict`, then the ready ones, then any.
    case tiered
    /// Like a Kubernetes Service: uses the nodes that pass `/readyz`.
    case readyOnly

    /// The nodes that get requests.
    func targets(among nodes: [SimulatedNode]) -> [SimulatedNode] {
        let running = nodes.filter(\.isRunning)
        let ready = running.filter(\.health.isReady)
        guard self == .tiered else { return ready }

        let tiers = [ready.filter(\.health.isStrictlyReady), ready, running]
        return tiers.first { !$0.isEmpty } ?? []
    }
}
