import Basics
import Certificates
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages
import KeeperNode
import WeChatGateway

/// What operators look at.
struct StatusController: Sendable {
    /// Which credentials get metrics of their own.
    private enum MetricsScope: String, CaseIterable {
        /// The 100 that expire first among those that need attention.
        case unhealthy = "ill"
        case all
    }

    private static let maxSearchBytes = 300

    let provider: any Provider
    let tokens: Tokens
    let gateway: Gateway
    let connections: ConnectionTable
    let log: RequestLog
    let tls: ServerTLS?
    let renderQueue: RenderQueue

    /// `GET /status`.
    func status(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let query = context.query
        let selection = try StatusBuilder.Selection(
            search: String(utf8: (query["search"] ?? "").utf8.prefix(Self.maxSearchBytes)),
            order: query.choice("sort", of: StatusBuilder.Selection.Order.self) ?? .state,
            page: query.number("page", max: 1_000_000) ?? 1,
            limit: query.number("limit", max: 1000) ?? 1000
        )
        let directory = context.requester.directory
        return await renderQueue.render(in: try renderQueue.admit(context)) {
            let builder = StatusBuilder(
                snapshot: provider.snapshot,
                now: provider.now,
                language: request.language,
                name: directory.name
            )
            let document = builder.document(
                selection,
                cluster: directory.configuration.cluster?.name,
                reads: tokens.readCount,
                measurements: provider.measurements,
                canOperate: context.client?.can(.operate) == true
            )
            return Response(json: document)
        }
    }

    /// `GET /history`.
    func history(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let limit = try context.query.number("limit", max: 2000) ?? 50
        let app = context.query["appid"].map { AppID($0.printable(limit: 200)) }
        let slot = try renderQueue.admit(context)

        let history: History
        do {
            history = try await provider.history(of: app, limit: limit)
        } catch {
            throw Failure(.serviceUnavailable, .historyUnreadable(cause: error.message))
        }
        let directory = context.requester.directory
        return await renderQueue.render(in: slot) {
            Response(json: HistoryDocument(history, in: request.language, appName: directory.name))
        }
    }

    /// `GET /metrics`.
    func metrics(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let namesAll = try context.query.choice("apps", of: MetricsScope.self) == .all
        let directory = context.requester.directory
        return await renderQueue.render(in: try renderQueue.admit(context)) {
            let status = provider.snapshot.status(at: provider.now)
            let calls = gateway.callCounts
            var metrics = Metrics()
            metrics.add(status)
            metrics.add(status.credentials, namingAll: namesAll, name: directory.name)
            metrics.add(provider.measurements)
            metrics.add("reads_total", "Tokens and tickets served.", tokens.readCount)
            metrics.add("refused_total", "Requests refused, by HTTP status.", by: "status", log.refusalCounts)
            metrics.add("gateway_calls_total", "Calls passed on to WeChat, repeats included.", for: calls) {
                (["app": $0.key.app, "path": $0.key.path, "errcode": $0.key.errcode], $0.value)
            }
            let ids = calls.keys.map(\.app) + (namesAll ? status.credentials.map(\.id.description) : [])
            let apps = Set(ids).sorted().compactMap(directory.app(id:))
            metrics.add("app_info", "Always 1; names the apps of gateway calls.", for: apps) {
                (["app": $0.id.rawValue, "name": $0.name], 1)
            }
            metrics.add("gateway_calls_in_flight", "Calls being passed on right now.", gateway.callsInFlight)
            metrics.add("connections", "Open connections.", connections.count)
            metrics.add("certificate_left_seconds", "Time until node.tls expires.", certificateLeft?.wholeSeconds)
            return Response(Array(metrics.text.utf8), type: "text/plain; version=0.0.4; charset=utf-8")
        }
    }

    /// Negative once the certificate has expired; nil without TLS.
    private var certificateLeft: Duration? {
        tls.map { .seconds($0.identity.expiry - Int(Date.now.timeIntervalSince1970)) }
    }
}

extension App {
    /// Nil if it has no name but its appid.
    var nameBesidesID: String? { name == id.rawValue ? nil : name }
}

extension Directory {
    /// The name of a credential's app, if it has one besides its appid.
    fileprivate func name(of id: CredentialID) -> String? {
        app(id: id.app.rawValue)?.nameBesidesID
    }
}
