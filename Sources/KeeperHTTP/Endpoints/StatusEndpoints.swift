internal import Foundation
internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore
internal import NIOCore

/// What people and their tools look at: `GET /status`, `GET /history`, `GET /metrics`, the page at
/// `GET /`, and the description of all this at `GET /openapi.yaml`.
struct StatusEndpoints: Sendable {
    /// The description of the interface: one buffer for all callers, however slowly they take it.
    private static let openapi = ByteBuffer(bytes: PackageResources.openapi_yaml)

    /// How long each list of the history is, unless the caller says so.
    private static let usualLimit = 50

    let provider: any CredentialProvider
    let registry: AccessRegistry
    let refusals: Refusals
    let audit: (any Auditing)?
    let reads: ReadCounts
    let tls: ServerTLS?
    private let queue = RenderQueue()

    /// The cluster as this node sees it.
    func status(_ request: ClientRequest) async throws -> Response {
        let choice = try request.appChoice(limit: AppChoice.mostShown)
        return try await queue.run(for: request) {
            try Response(encoding: StatusDocument(provider.status(), provider.measurements(), choice, at: Date.now))
        }
    }

    /// The same for a person.
    func page(_ request: ClientRequest) async throws -> Response {
        let (visit, cookie) = try request.visit()
        // Redis is not waited for where it is known not to answer.
        let history = provider.health().isStoreReachable ? try? await remembered(most: StatusPage.entriesRead) : nil
        let page = StatusPage.shared
        let html = try await queue.run(for: request) {
            page.render(provider.status(), provider.measurements(), history, for: visit, at: Date.now)
        }
        var response = Response(
            status: .ok,
            headers: [
                .contentType: "text/html; charset=utf-8",
                .contentSecurityPolicy: page.contentSecurityPolicy,
                .referrerPolicy: "no-referrer",
            ],
            body: .init(byteBuffer: ByteBuffer(string: html)))
        response.headers[.setCookie] = cookie
        return response
    }

    /// What the cluster remembers: who led, and what became of tokens.
    func history(_ request: ClientRequest) async throws -> Response {
        let app = try request.parameter("appid").map { try request.app(named: $0) }
        let limit = try request.number("limit", in: 1...History.mostRotations) ?? Self.usualLimit
        let history = try await remembered(of: app, most: limit)
        return try await queue.run(for: request) { try Response(encoding: history) }
    }

    private func remembered(of app: AppID? = nil, most: Int) async throws(RequestFailure) -> History {
        do throws(StoreError) {
            return try await provider.history(of: app, most: most)
        } catch {
            let reason = if case .rejected(let refusal) = error { ": \(refusal)" } else { "" }
            throw RequestFailure(
                .serviceUnavailable, "Redis does not tell the history now\(reason)", retryAfter: .seconds(2))
        }
    }

    /// The figures for Prometheus; `apps=all` has each app told by itself, and not those alone that are ill.
    func metrics(_ request: ClientRequest) async throws -> Response {
        let apps = try request.parameter("apps")
        guard apps == nil || apps == "all" else {
            throw RequestFailure(.badRequest, "apps is \(apps?.prefix(20) ?? ""); allowed is all, or nothing")
        }
        let served = MetricsText.Served(
            reads: reads.total, refused: refusals.counts, auditLost: audit?.lostCount,
            certificateLeft: (tls?.certificateEnd.timeIntervalSinceNow).map { .seconds($0) })
        let text = try await queue.run(for: request) {
            MetricsText(provider.status(), provider.measurements(), served, tellsAllApps: apps != nil).text
        }
        return Response(
            status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
            body: .init(byteBuffer: ByteBuffer(string: text)))
    }

    /// Every request and its answers, for tools.
    ///
    /// It says nothing of this cluster, so anyone may have it.
    func description() -> Response {
        Response(
            status: .ok, headers: [.contentType: "application/yaml"],
            body: .init(byteBuffer: Self.openapi))
    }
}
