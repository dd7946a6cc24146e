import Basics
import Certificates
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperNode
import KeeperStore
import KeeperTraffic
import WeChatCallbacks
import WeChatGateway

/// Answers Prometheus.
struct MetricsController: Sendable {
    /// The values of the parameter `apps`: which credentials get series of their own.
    private enum Scope: String, CaseIterable {
        /// The first to expire among those that need attention. Ten thousand apps would make fifty thousand series.
        case unhealthy = "ill"
        case all
    }

    private static let contentType = "text/plain; version=0.0.4; charset=utf-8"
    private static let maxUnhealthyCredentials = 100
    private static let maxSubscribers = 200

    let provider: any Provider
    let tokens: Tokens
    let gateway: Gateway
    let recorder: TrafficRecorder
    let callbacks: CallbackReceiver
    let broker: EventBroker
    let connections: ConnectionTable
    let log: RequestLog
    let tls: ServerTLS?
    let renderQueue: RenderQueue

    /// `GET /metrics`.
    func metrics(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let scope = try context.query.choice("apps", of: Scope.self) ?? .unhealthy
        let slot = try renderQueue.admit(context)
        let directory = context.requester.directory

        return await renderQueue.render(in: slot) {
            Response(Array(text(scope: scope, directory: directory).utf8), type: Self.contentType)
        }
    }

    private func text(scope: Scope, directory: Directory) -> String {
        let status = provider.snapshot.status(at: provider.now)
        let measurements = provider.measurements
        let detailed = scope == .all ? status.credentials : unhealthy(among: status.credentials)

        var metrics = MetricsText()
        metrics.addState(of: status)
        metrics.addSummary(of: status.credentials)
        metrics.addDetails(of: detailed, appName: directory.appName)
        metrics.addCounters(of: measurements)
        metrics.addDurations(of: measurements)

        metrics.add("reads_total", "Tokens and tickets served.", tokens.readCount)
        metrics.add("refused_total", "Requests refused, by HTTP status.", by: "status", log.refusalCounts)
        addGatewayMetrics(to: &metrics, alsoNaming: scope == .all ? status.credentials : [], directory: directory)
        let losses = recorder.losses
        metrics.add(
            "traffic_dropped_total",
            "Requests that the call log or the usage may lack, because the store was away or full.",
            by: "from",
            ["calls": losses.calls, "usage": losses.usage]
        )
        addCallbackMetrics(to: &metrics, directory: directory)
        metrics.add("connections", "Open connections.", connections.count)
        metrics.add("certificate_left_seconds", "Time until node.tls expires.", certificateSecondsLeft)
        return metrics.text
    }

    private func unhealthy(among credentials: [CredentialStatus]) -> [CredentialStatus] {
        let unhealthy = credentials.filter { $0.state != .healthy || $0.externalRotations != nil }
        let firstToExpire = unhealthy.sorted { $0.secondsLeft < $1.secondsLeft }
        return Array(firstToExpire.prefix(Self.maxUnhealthyCredentials))
    }

    /// The series of the calls carry only appids, so `app_info` gives dashboards the names.
    private func addGatewayMetrics(
        to metrics: inout MetricsText,
        alsoNaming credentials: [CredentialStatus],
        directory: Directory
    ) {
        let callCounts = gateway.callCounts
        let calls = callCounts.map { series, count in
            let labels: KeyValuePairs = [
                "app": series.app, "client": series.client, "path": series.path, "errcode": series.errcode,
            ]
            return MetricsText.Sample(labels, count)
        }
        metrics.add("gateway_calls_total", "Calls passed on to WeChat, repeats included.", samples: calls)

        let appids = Set(callCounts.keys.map(\.app) + credentials.map(\.id.app.rawValue))
        let apps = appids.sorted().compactMap(directory.app(id:))
        let names = apps.map { MetricsText.Sample(["app": $0.id.rawValue, "name": $0.name], 1) }
        metrics.add("app_info", "Always 1; names the apps of gateway calls.", samples: names)

        metrics.add("gateway_calls_in_flight", "Calls being passed on right now.", gateway.callsInFlight)
    }

    /// Every node reports the backlog of the whole cluster, and the size of its own outbox.
    private func addCallbackMetrics(to metrics: inout MetricsText, directory: Directory) {
        metrics.add("callbacks_total", "Requests to callback URLs.", by: "outcome", callbacks.counts)
        metrics.add("deliveries_total", "Tries to post an event to a subscriber.", by: "outcome", broker.deliveryCounts)

        let overview = broker.overview
        metrics.add("inbox_bytes", "What events and receipts take on this node's disk.", overview.disk.bytes)
        metrics.add("inbox_limit_bytes", "The size at which events are dropped.", overview.disk.maxBytes)

        let queues = directory.subscribers.map { (id: $0.id, queue: overview.queue(of: $0.id)) }
        let largest = queues.sorted { $0.queue.backlog > $1.queue.backlog }.prefix(Self.maxSubscribers)
        func samples(of value: (InboxOverview.Queue) -> Int) -> [MetricsText.Sample] {
            largest.map { MetricsText.Sample(["app": $0.id.app.rawValue, "subscriber": $0.id.name], value($0.queue)) }
        }
        let ages = samples { queue in queue.oldest.map { Int(Date.now.timeIntervalSince($0)) } ?? 0 }
        metrics.add("events_waiting", "Events that a subscriber has not got yet.", samples: samples(of: \.backlog))
        metrics.add("events_oldest_seconds", "How long the first of them has waited.", samples: ages)
        metrics.add(
            "events_lost_total",
            "Events dropped at the limit or for their age.",
            samples: samples(of: \.lostCount)
        )
    }

    /// Negative once the certificate has expired; nil without TLS.
    private var certificateSecondsLeft: Int? {
        tls.map { $0.identity.expiry - Date.now.unixSeconds }
    }
}
