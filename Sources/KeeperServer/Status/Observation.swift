import Basics
import Dispatch
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode
import Synchronization

/// What operators look at.
extension KeeperServer {
    /// `GET /`.
    func page(_ request: Request, _ context: ServerContext) -> Response { Self.page }

    /// `GET /openapi.yaml`.
    func openAPI(_ request: Request, _ context: ServerContext) -> Response { Self.openAPI }

    /// `GET /status`.
    func status(_ request: Request, _ context: ServerContext) async throws -> Response {
        let selection = try StatusBuilder.Selection(
            search: String(utf8: (context.query["search"] ?? "").utf8.prefix(300)),
            order: context.choice("sort", among: StatusBuilder.Selection.orders),
            page: context.number("page", upTo: 1_000_000) ?? 1,
            limit: context.number("limit", upTo: 1000) ?? 1000
        )
        return try await renderQueue.run(for: context.client) { [self] in
            let builder = StatusBuilder(
                snapshot: provider.snapshot,
                now: provider.now,
                language: context.language,
                name: context.name
            )
            var document = builder.document(
                selection,
                cluster: context.access.configuration.cluster?.name,
                reads: readCount,
                measurements: provider.measurements
            )
            document.canOperate = context.client?.can(.operate) == true
            return Response(json: document)
        }
    }

    /// `GET /history`.
    func history(_ request: Request, _ context: ServerContext) async throws -> Response {
        let limit = try context.number("limit", upTo: 2000) ?? 50
        @Sendable func translate(_ entry: HistoryEntry) -> HistoryDocument.Entry {
            HistoryDocument.Entry(
                atMs: entry.atMs,
                node: entry.node,
                what: entry.what,
                outcome: entry.outcome,
                summary: entry.event.message.text(in: context.language),
                reason: entry.event.reason?.text(in: context.language),
                client: entry.client,
                appid: entry.app?.rawValue,
                name: entry.app.flatMap(context.name),
                fingerprint: entry.fingerprint?.rawValue,
                epoch: entry.epoch,
                errcode: entry.errcode,
                tookMs: entry.tookMs
            )
        }
        do {
            let app = context.query["appid"].map { AppID($0.printable(limit: 200)) }
            return try await renderQueue.run(for: context.client) {
                try await provider.history(of: app, most: limit)
            } render: { terms, rotations in
                Response(json: HistoryDocument(terms: terms.map(translate), rotations: rotations.map(translate)))
            }
        } catch let error as StoreError {
            throw Failure(.serviceUnavailable, .historyUnreadable(cause: error.message))
        }
    }

    /// Negative once the certificate has expired; nil without TLS.
    var certificateLeft: Duration? { certificateExpiry.map { .seconds($0 - Int(Date().timeIntervalSince1970)) } }

    private static let openAPI = Response(PackageResources.openapi_yaml, type: "application/yaml")

    /// One self-contained file, whose policy admits its own style and script by their hashes and nothing else.
    private static let page: Response = {
        var html = PackageResources.page_html
        func inline(_ file: [UInt8], at marker: String) -> String {
            html.replace(marker.utf8, with: file)
            return "'sha256-\(Data(Crypto.sha256(file)).base64EncodedString())'"
        }
        let policy = """
            default-src 'none'; style-src \(inline(PackageResources.page_css, at: "{{css}}")); \
            script-src \(inline(PackageResources.page_js, at: "{{js}}")); connect-src 'self'; img-src data:; \
            base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'
            """
        var response = Response(html, type: "text/html; charset=utf-8")
        response.headers[.contentSecurityPolicy] = policy
        return response
    }()
}

/// Renders large answers one at a time, away from the threads that serve callers, on at most half a core.
final class RenderQueue: Sendable {
    private static let mostPerClient = 32

    private let queue = DispatchQueue(label: "render")
    private let waiting = Mutex<[String?: Int]>([:])

    /// Throws a 429 if the client already has `mostPerClient` answers coming.
    func run(for client: Client?, render: @escaping @Sendable () -> Response) async throws -> Response {
        try await run(for: client, load: {}, render: { _ in render() })
    }

    /// The same for an answer whose data must be loaded first.
    func run<Input: Sendable>(
        for client: Client?,
        load: () async throws -> Input,
        render: @escaping @Sendable (Input) -> Response
    ) async throws -> Response {
        try waiting.withLock { waiting in
            guard waiting[client?.id, default: 0] < Self.mostPerClient else {
                throw Failure(.tooManyRequests, .tooManyQueries, retryAfter: .seconds(1))
            }
            waiting[client?.id, default: 0] += 1
        }
        defer { waiting.withLock { $0[client?.id]? -= 1 } }
        let input = try await load()
        return await withCheckedContinuation { continuation in
            queue.async { [queue] in
                let took = ContinuousClock().measure { continuation.resume(returning: render(input)) }
                queue.suspend()
                DispatchQueue.global().asyncAfter(deadline: .now() + min(took.inSeconds, 1)) { queue.resume() }
            }
        }
    }
}

extension ServerContext {
    /// The name of a credential's app, if it has one besides its appid.
    func name(of id: AppID) -> String? {
        access.app(id.app.rawValue).flatMap { $0.name == $0.id.rawValue ? nil : $0.name }
    }

    /// A query parameter that is one of `allowed`, by default the first.
    func choice(_ name: String, among allowed: [String]) throws -> String {
        let found = (query[name] ?? allowed[0]).printable()
        if allowed.contains(found) { return found }
        throw Failure(.badRequest, .badChoice(name: name, found: found, allowed: allowed))
    }

    fileprivate func number(_ name: String, upTo most: Int) throws -> Int? {
        guard let found = query[name] else { return nil }
        if let number = Int(found), (1...most).contains(number) { return number }
        throw Failure(.badRequest, .badNumber(name: name, found: found, max: most))
    }
}
