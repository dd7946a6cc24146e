import Basics
import Certificates
import KeeperConfiguration
import KeeperNode
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import ServiceLifecycle
import Synchronization
import TestSupport

@testable import KeeperCore
@testable import KeeperServer

/// A real server on a free port, in front of a `FakeProvider`.
struct TestServer: Sendable {
    static let appSecret = "0123456789abcdef0123456789abcdef"
    static let apps = """
        node: { id: a, trusted-proxies: [127.0.0.1] }
        apps:
          - { appid: wx1, name: 商城, secret: { value: \(appSecret) }, tickets: [jsapi, wx_card], js-domains: [shop.example] }
          - { appid: wxK, secret: { value: \(appSecret) }, drop-in: appsecret }
          - { appid: hr, kind: wecom, corpid: ww1, secret: { value: \(appSecret) }, tickets: [jsapi, agent_config] }
          - { appid: crm, kind: wecom, corpid: ww1, secret: { value: crm\(appSecret) } }
        clients:

        """
    /// The default configuration; append `client(…)` for more clients.
    static let yaml =
        apps + client("shop", "apps: [wx1]") + client("corp", "apps: [hr]")
        + client("admin", "apps: all, can: [read, refresh, observe, operate]")
        + client("watcher", "apps: all, can: [observe]")

    let server: KeeperServer
    let provider: FakeProvider
    let log: LogBook
    let port: Int
    let services: ServiceGroup

    var url: String { "http://127.0.0.1:\(port)" }

    /// An entry of `clients` whose key is `ID-key`.
    static func client(_ id: String, _ settings: String) -> String {
        "  - { id: \(id), key: { sha256: \(Crypto.sha256("\(id)-key".utf8).hex) }, \(settings) }\n"
    }

    static func with(
        _ yaml: String = yaml,
        limits: ConnectionLimits = ConnectionLimits(),
        _ body: (TestServer) async throws -> Void
    ) async throws {
        var configuration = try Configuration(yaml: yaml)
        configuration.node.listen.port = 0
        let (provider, log) = (FakeProvider(configuration.apps), LogBook())
        let server = try KeeperServer(configuration, provider: provider, limits: limits, logger: log.logger)
        let (ports, bound) = AsyncStream<Int>.makeStream()
        let services = ServiceGroup(services: [Listener(server: server, bound: bound)], logger: LogBook().logger)
        try await withThrowingTaskGroup { group in
            group.addTask { try await services.run() }
            guard let port = await ports.first(where: { _ in true }) else { return try await group.waitForAll() }
            try await body(TestServer(server: server, provider: provider, log: log, port: port, services: services))
            group.cancelAll()
        }
    }

    func get(_ target: String, key: String? = nil, headers: [String] = []) async throws -> Reply {
        try await send(http("GET \(target)", key: key, headers))
    }

    func post(_ target: String, _ body: String = "", key: String? = nil, headers: [String] = []) async throws -> Reply {
        try await send(http("POST \(target)", key: key, headers, body: body))
    }

    /// Sends raw text on a new connection.
    func send(_ request: String) async throws -> Reply { try await connect().ask(request) }

    func connect(trusting certificate: String? = nil) async throws -> Wire { try await Wire(port, certificate) }

    private struct Listener: Service {
        let server: KeeperServer
        let bound: AsyncStream<Int>.Continuation

        func run() async throws {
            defer { bound.finish() }
            try await server.run { bound.yield($0) }
        }
    }
}

/// The text of a request; `line` is its method and target.
func http(_ line: String, key: String? = nil, _ headers: [String] = [], body: String? = nil) -> String {
    let more = [key.map { "Authorization: Bearer \($0)" }, body.map { "Content-Length: \($0.utf8.count)" }]
    let lines: [String] = ["\(line) HTTP/1.1", "Host: keeper"] + headers + more.compactMap(\.self)
    return lines.joined(separator: "\r\n") + "\r\n\r\n" + (body ?? "")
}

struct Reply: Sendable {
    let head: [String]
    var body = ""

    var status: Int { Int(head[0].dropFirst(9).prefix(3)) ?? 0 }
    var errcode: Int? { self["errcode"].flatMap { Int($0) } }
    var errmsg: String { self["errmsg"] ?? "" }

    /// A member of the JSON body, as text.
    subscript(name: String) -> String? { JSON.fields(body.utf8)?.first { $0.name == name }?.value }

    func header(_ name: String) -> String? {
        head.first { $0.lowercased().hasPrefix(name.lowercased() + ":") }?.dropFirst(name.count + 1).trimmed
    }
}

/// A raw connection, closed when it is dropped; it only understands responses with a `Content-Length`.
final class Wire: Sendable {
    let channel: any Channel
    private let inbox = Inbox()

    init(_ port: Int, _ certificate: String?) async throws {
        channel = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .channelInitializer { [inbox] channel in
                channel.eventLoop.makeCompletedFuture {
                    if let certificate {
                        let authorities = try X509Certificate.all(inPEM: readFile(certificate))
                        let tls = try TLSClientContext(TLSClientSettings(authorities: authorities))
                        try channel.pipeline.syncOperations.addHandler(tls.makeHandler(host: "127.0.0.1"))
                    }
                    try channel.pipeline.syncOperations.addHandler(inbox)
                }
            }
            .connectTimeout(.seconds(60)).connect(host: "127.0.0.1", port: port).get()
    }

    deinit { channel.close(promise: nil) }

    func write(_ text: String) { channel.writeAndFlush(ByteBuffer(string: text), promise: nil) }

    func ask(_ request: String) async throws -> Reply {
        write(request)
        let first = try await reply(hasBody: !request.hasPrefix("HEAD"))
        return first.status == 100 ? try await reply() : first
    }

    /// The next response; throws if the connection ends first.
    func reply(hasBody: Bool = true) async throws -> Reply {
        var reply: Reply?
        try await eventually("a response", every: .milliseconds(2)) {
            let isClosed = !channel.isActive
            reply = inbox.take(hasBody: hasBody)
            return reply != nil || isClosed
        }
        guard let reply else { throw LabError("the connection ended without a response") }
        return reply
    }

    func closed() async throws { try await eventually("the connection's end") { !channel.isActive } }

    private final class Inbox: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let bytes = Mutex<ArraySlice<UInt8>>([])

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let more = Array(buffer: Self.unwrapInboundIn(data))
            bytes.withLock { $0 += more }
        }

        func take(hasBody: Bool) -> Reply? {
            bytes.withLock { bytes in
                guard let gap = bytes.firstRange(of: [13, 10, 13, 10]) else { return nil }
                var reply = Reply(head: bytes[..<gap.lowerBound].split(separator: 10).map { String(utf8: $0).trimmed })
                let length = hasBody ? reply.header("Content-Length").flatMap { Int($0) } ?? 0 : 0
                guard gap.upperBound + length <= bytes.endIndex else { return nil }
                reply.body = String(utf8: bytes[gap.upperBound...].prefix(length))
                bytes = bytes[(gap.upperBound + length)...]
                return reply
            }
        }
    }
}

/// A leader whose clock stands still; each credential starts as `token-ID`, with an hour left.
final class FakeProvider: Provider {
    let inventory = Inventory(items: [:], digest: Fingerprint("none"))
    var inventoryDigest: Fingerprint { inventory.digest }
    struct State {
        var snapshot: Snapshot
        var now = Instant.seconds(100)
        /// What `refresh` answers; if nil, it appends `-new` to a token that is still current.
        var answer: RefreshAnswer?
        /// While true, `refresh` does not return.
        var isHolding = false
        var requests: [RefreshRequest] = []
        var stepDown = StepDownOutcome.noPeer
        var history: Result<History, StoreError> = .success(History())
        var orders: [String] = []
        var addressRefusals: [AppID: FetchFailure] = [:]
    }

    let secret = ClusterSecret(Secret("a cluster secret for tests"), cluster: "test")
    let measurements = Measurements()
    private let content: Mutex<State>

    init(_ apps: [App]) {
        let me = Member(name: NodeName("a"), incarnation: 1, address: "http://10.0.0.11:2130")
        var node = NodeState(me: me)
        (node.holder, node.epoch, node.leaseEnd, node.isStoreReachable) = (me, 7, .seconds(103), true)
        (node.confirmedAt, node.lastEventAt) = (.seconds(100), .seconds(100))
        let keys = apps.flatMap { $0.credentials { Fingerprint($0.secret) } }
        content = Mutex(State(snapshot: Snapshot(node: node, credentials: keys.map { CredentialState(spec: $0) })))
        for key in keys { setToken("token-\(key.id)", of: key.id.description) }
    }

    /// Reads or changes the state.
    @discardableResult func with<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
        content.withLock { body(&$0) }
    }

    func change(_ id: String, _ body: (inout CredentialState) -> Void) {
        with { state in
            guard var changed = state.snapshot.credentials[CredentialID(parsing: id)] else { return }
            body(&changed)
            state.snapshot.upsert(changed)
        }
    }

    func setToken(_ token: String, of id: String) {
        change(id) {
            $0.credential = Credential(
                version: 1,
                epoch: 7,
                token: Token(token),
                fingerprint: secret.fingerprint(of: Token(token)),
                earlier: [],
                life: .seconds(7200),
                fetchedAt: .origin,
                expiresAt: .seconds(3700),
                tokenType: $0.spec.tokenType,
                cause: .due
            )
        }
    }

    var now: Instant { with { $0.now } }
    var snapshot: Snapshot { with { $0.snapshot } }
    var state: NodeState { snapshot.node }
    var isDraining: Bool { state.isDraining }

    func read(_ id: CredentialID) -> TokenReading {
        guard let app = snapshot.credentials[id] else { return .unknownApp }
        if let reading = app.reading(staleAt: state.staleAt, at: now) { return .token(reading) }
        return .missing(
            app.lastFailure.map(Obstacle.fetchFailed),
            retryAfter: app.nextAttempt.map { $0 - now } ?? .seconds(1)
        )
    }

    func owner(of token: Token) -> AppID? {
        snapshot.credentials.values.first { !$0.id.isTicket && $0.credential?.token == token }?.id.app
    }

    func refresh(_ request: RefreshRequest, isForwarded: Bool) async -> RefreshAnswer {
        with { $0.requests.append(request) }
        try? await eventually("the test to release the refresh") { with { !$0.isHolding } }
        if let answer = with({ $0.answer }) { return answer }
        guard case .token(let old) = read(request.credentialID) else { return .unknownApp }
        let isCurrent = request.reason == .forced || request.reason == .report(old.credential.fingerprint)
        if isCurrent { setToken(old.credential.token.secret + "-new", of: request.credentialID.description) }
        guard case .token(let new) = read(request.credentialID) else { return .unknownApp }
        return .token(.init(credential: new.credential, time: now, isRefreshed: isCurrent, isStillValid: false))
    }

    func stepDown() async -> StepDownOutcome { with { $0.stepDown } }
    func history(of app: AppID?, limit: Int) async throws(StoreError) -> History { try with { $0.history }.get() }
    func noteForcedRefresh(of app: AppID, by client: String) { with { $0.orders.append(client) } }
    func noteStepDownRequest(by client: String) { with { $0.orders.append(client) } }
    func noteAddressRefusal(_ failure: FetchFailure?, app: AppID) { with { $0.addressRefusals[app] = failure } }
}
