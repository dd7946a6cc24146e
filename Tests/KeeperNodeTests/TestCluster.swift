import Basics
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Synchronization
import TestSupport
import WeChatSimulator

@testable import KeeperNode

let shop = AppID("wxshop")
let blog = AppID("wxblog")
let appSecret = "app-secret-0123456789"

func app(
    _ id: AppID = shop,
    secret: String = appSecret,
    tickets: [TicketType] = [],
    mirror: String? = nil
) -> App {
    var app = App(id: id, name: "商城", secret: Secret(secret), tickets: tickets)
    app.mirrors = mirror.map { [MirrorKey($0, .token)] } ?? []
    return app
}

func configuration(_ yaml: String) throws -> Configuration {
    try Configuration(yaml: "apps: [{ appid: wxshop, secret: { value: \(appSecret) } }]\n" + yaml)
}

/// Nodes in this process that share one `FileStore` and one simulated WeChat.
final class TestCluster {
    let weChat: SimulatorServer
    private let file: FileStore
    private var nodes: [TestNode] = []

    private init(weChat: SimulatorServer, file: FileStore) { (self.weChat, self.file) = (weChat, file) }

    var secret: Secret { file.secret }

    static func run(_ body: (TestCluster) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let file = try FileStore(folder: sandbox.path, logger: LogBook().logger)
            let apps = [shop, blog].map { SimulatedApp(id: $0.rawValue, secret: appSecret) }
            try await SimulatorServer.run(apps: apps) { weChat in
                let cluster = TestCluster(weChat: weChat, file: file)
                defer { for node in cluster.nodes { node.task.cancel() } }
                try await body(cluster)
                for node in cluster.nodes { await node.stop() }
                await file.close()
            }
        }
    }

    func start(
        _ name: String = "a",
        apps: [App] = [app()],
        overlap: Duration = .seconds(300),
        yaml: String = "",
        hints: AsyncStream<Void> = AsyncStream { _ in },
        isStoreDown: Bool = false
    ) throws -> TestNode {
        let (log, spy) = (LogBook(), Spy(file, hints: hints))
        spy.state.withLock { $0.isDown = isStoreDown }
        var settings = try configuration("node: { id: \(name) }\nwechat: { base-url: '\(weChat.url)' }\n" + yaml)
        settings.apps = apps
        settings.schedule = Schedule(ttl: .seconds(60), callTimeout: .seconds(30), overlap: overlap)
        let service = try NodeService(settings, store: spy, secret: file.secret, logger: log.logger)
        let node = TestNode(service: service, spy: spy, log: log, task: Task { await service.run() })
        nodes.append(node)
        return node
    }
}

struct TestNode {
    let service: NodeService
    let spy: Spy
    let log: LogBook
    let task: Task<Void, Never>

    var status: NodeStatus { service.snapshot.status(at: service.now) }

    func reading(_ app: CredentialID = CredentialID(shop)) -> Reading? {
        if case .token(let reading) = service.read(app) { reading } else { nil }
    }

    /// Waits until the node serves the app.
    @discardableResult
    func credential(_ app: CredentialID = CredentialID(shop)) async throws -> Credential {
        try await eventually("a credential for \(app)") { reading(app) != nil }
        guard let credential = reading(app)?.credential else { throw CancellationError() }
        return credential
    }

    /// Revokes the token and reports it until the node has another; a recent verdict may answer the first reports.
    func replaceToken(at weChat: SimulatorServer) async throws -> (old: Credential, new: Credential) {
        let old = try await credential()
        var new = old
        weChat.revoke(shop.rawValue)
        try await eventually("another token") {
            if case .token(let grant) = await report(old.fingerprint) { new = grant.credential }
            return new.token != old.token
        }
        return (old, new)
    }

    func report(_ token: Fingerprint = Fingerprint("unknown"), of app: AppID = shop) async -> RefreshAnswer {
        await service.refresh(RefreshRequest(app: app, reason: .report(token)), isForwarded: false)
    }

    func logCount(_ text: String) -> Int { log.lines.count { $0.contains(text) } }

    func stop() async {
        service.stop()
        await task.value
    }
}

/// One node's route to the store; it records what passes and fails on demand.
final class Spy: Store {
    struct State {
        var isDown = false
        /// The next write fails; an append is carried out nevertheless.
        var failsAppend = false, failsMirror = false
        var historyReads = 0
        var mirrors: [String: Token] = [:]
    }

    let state = Mutex(State())
    let hints: AsyncStream<Void>
    private let file: any Store

    var seen: State { state.withLock { $0 } }

    init(_ file: FileStore, hints: AsyncStream<Void>) { (self.file, self.hints) = (file, hints) }

    func perform(_ command: StoreCommand, before end: ContinuousClock.Instant) async throws(StoreError) -> StoreReply {
        if seen.isDown { throw .timedOut }
        return try await file.perform(command, before: end)
    }

    func append(_ entry: [UInt8], to list: HistoryList, before end: ContinuousClock.Instant) async throws(StoreError) {
        if seen.isDown { throw .timedOut }
        try await file.append(entry, to: list, before: end)
        if state.withLock({ exchange(&$0.failsAppend, with: false) }) { throw .timedOut }
    }

    func history(
        _ list: HistoryList,
        limit: Int,
        before end: ContinuousClock.Instant
    ) async throws(StoreError)
        -> [[UInt8]]
    {
        state.withLock { $0.historyReads += 1 }
        return try await file.history(list, limit: limit, before: end)
    }

    func mirror(_ mirrors: [TokenMirror], before _: ContinuousClock.Instant) throws(StoreError) {
        if state.withLock({ exchange(&$0.failsMirror, with: false) }) { throw .timedOut }
        state.withLock { for mirror in mirrors { for key in mirror.keys { $0.mirrors[key.name] = mirror.token } } }
    }

    func run() {}
}
