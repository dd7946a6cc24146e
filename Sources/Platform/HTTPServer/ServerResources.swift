import Alarms
import Basics
package import KeeperConfiguration
package import Logging
package import Storage

/// Resources shared between the server and all controllers.
package struct ServerResources: Sendable {
    package let directory: CurrentDirectory
    let limits: ConnectionLimits
    package let limiter = RateLimiter()
    package let log: RequestLog
    package let recorder: RequestRecorder
    package let sessions: Sessions
    package let renderQueue: RenderQueue
    /// Limits concurrent requests to the `/operate` routes.
    package let operationSlots: Slots

    /// The connections to `node.listen`.
    let connections: ConnectionTable
    /// Nil if `node.listen` uses plain HTTP.
    let tls: ServerTLS?

    /// Creates the shared resources.
    ///
    /// `keyring` signs the console's cookies, and must be the same on all nodes.
    ///
    /// - Throws: If NIOSSL rejects the certificate.
    package init(
        directory: CurrentDirectory,
        limits: ConnectionLimits,
        keyring: Keyring,
        recorder: RequestRecorder,
        logger: Logger
    ) throws {
        self.directory = directory
        self.limits = limits
        self.recorder = recorder
        log = RequestLog(logger)
        sessions = Sessions(keyring: keyring.derived(for: "sessions \(directory.value.configuration.clusterName)"))
        renderQueue = RenderQueue(cap: limits.budget.renders)
        operationSlots = Slots(limits.budget.operations)
        connections = ConnectionTable(limit: limits.count)
        tls = try directory.value.configuration.node.tls.map(ServerTLS.init)
    }

    /// The resource limits for all features.
    package var budget: ResourceBudget { limits.budget }
}

extension ServerResources: MetricsSource {
    package func addMetrics(to metrics: inout MetricsText) {
        let requests = recorder.totals(in: metrics.scope).map { labels, count in
            let outcome = labels.hasFailed ? "failed" : "served"
            return MetricsText.Sample(
                ["client": labels.client, "kind": labels.kind.rawValue, "outcome": outcome],
                count
            )
        }
        metrics.add("requests_total", "Requests from programs, and whether they were served.", samples: requests)
        metrics.add("connections", "Open connections.", connections.count)
    }
}
