import ClusterObservation
import CurlClient
import Foundation
import KeeperCore
import KeeperHTTP
import KeeperNode
import KeeperTestKit
import NIOCore
import RedisStore
import ServiceLifecycle
import Synchronization
import WeChatAPI
import WeChatSimulator

let shop = AppID("wxshop")
let blog = AppID("wxblog")

/// Nodes in this process that share one `FileStore` and one simulated WeChat.
final class TestCluster: Sendable {
    static let appSecret = "app-secret-0123456789"

    let weChat: WeChatSimulatorServer
    let file: FileStore
    private let nodes = Mutex<[TestNode]>([])

    private init(weChat: WeChatSimulatorServer, file: FileStore) { (self.weChat, self.file) = (weChat, file) }

    static func run(_ body: (TestCluster) async throws -> Void) async throws {
        let folder = URL.temporaryDirectory.appending(path: "wxkeeper-node-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let logger = LogBook().logger
        let file = try FileStore(path: folder.appending(path: "state").path, secret: "state-secret", logger: logger)
        let apps = try [shop, blog].map { try SimulatedApp(appID: $0.rawValue, secret: appSecret) }
        try await WeChatSimulatorServer.withSimulator(.init(apps: apps, timing: .init()), logger: logger) { weChat in
            let cluster = TestCluster(weChat: weChat, file: file)
            defer { for node in cluster.nodes.withLock({ $0 }) { node.task.cancel() } }
            try await body(cluster)
            // A node that still writes would keep the folder from being removed.
            for node in cluster.nodes.withLock({ $0 }) { try await node.stop() }
        }
    }

    func start(
        _ name: String = "a", apps: [AppSettings] = [AppSettings(id: shop, line: .stable)],
        mirrors: [AppID: [MirrorKey]] = [:], overlap: Duration = .seconds(300),
        hints: AsyncStream<Void> = AsyncStream { _ in }, isStoreDown: Bool = false
    ) async throws -> TestNode {
        let (curl, log, spy) = (CurlClient(), LogBook(), Spy(file, hints: hints))
        spy.state.withLock { $0.isDown = isStoreDown }
        let secret = ClusterSecret(Array("cluster-secret-0123".utf8), cluster: "test")
        let account = WeChatAccount.app(AppSecret(Self.appSecret))
        let base = try WeChatBaseURL(await weChat.baseURL)
        let service = NodeService(
            me: Member(name: NodeName(name), incarnation: .random(in: 1...(1 << 50)), address: "http://127.0.0.1:1"),
            apps: apps, mirrors: mirrors,
            schedule: Schedule(ttl: .seconds(30), callTimeout: .seconds(15), overlap: overlap), store: spy,
            weChat: WeChatAPI(client: curl, base: base, accounts: [shop: account, blog: account]),
            forwarder: HTTPForwarder(secret: secret, client: curl, logger: log.logger), secret: secret, audit: spy,
            webhook: spy, thread: spy.thread, logger: log.logger)
        let group = ServiceGroup(services: [service], logger: LogBook().logger)
        let node = TestNode(service: service, spy: spy, log: log, group: group, task: Task { try await group.run() })
        nodes.withLock { $0.append(node) }
        return node
    }
}

struct TestNode {
    let service: NodeService
    let spy: Spy
    let log: LogBook
    let group: ServiceGroup
    let task: Task<Void, any Error>

    func reading(_ app: AppID = shop) -> Reading? {
        if case .token(let reading, _) = service.read(app) { reading } else { nil }
    }

    /// Waits until the node serves the app.
    @discardableResult
    func credential(_ app: AppID = shop) async throws -> Credential {
        try await eventually("a credential for \(app)") { reading(app) != nil }
        guard let credential = reading(app)?.credential else { throw CancellationError() }
        return credential
    }

    /// Revokes the token and reports it until the node has another; a recent verdict may answer the first reports.
    func replaceToken(at weChat: WeChatSimulatorServer) async throws -> (old: Credential, new: Credential) {
        let old = try await credential()
        var new = old
        try weChat.revoke(shop.rawValue)
        try await eventually("another token") {
            if case .token(let credential, _, _, _) = await report(old.fingerprint) { new = credential }
            return new.token != old.token
        }
        return (old, new)
    }

    func report(_ token: Fingerprint = Fingerprint("unknown"), of app: AppID = shop) async -> RefreshAnswer {
        await service.refresh(RefreshRequest(app: app, reason: .report(token)), isForwarded: false)
    }

    func logCount(_ text: String) -> Int { log.lines.count { $0.contains(text) } }

    func stop() async throws {
        await group.triggerGracefulShutdown()
        try await task.value
    }
}

/// One node's route to the store, its audit and its webhook; it records what passes and fails on demand.
final class Spy: Store, Auditing, AlarmSink {
    struct State {
        var isDown = false
        /// The next write fails; an append is carried out nevertheless.
        var failsAppend = false, failsMirror = false
        var appendDelay = Duration.zero
        var commandsOffThread = 0, historyReads = 0
        var mirrors: [String: Token] = [:]
        var audit: [AuditRecord] = []
        var alarms: [Alarm] = []
    }

    let state = Mutex(State())
    let thread = TaskThread()
    let hints: AsyncStream<Void>
    let reads = AuditedReads.none
    let lostCount = 0
    private let file: any Store

    var seen: State { state.withLock { $0 } }

    init(_ file: FileStore, hints: AsyncStream<Void>) { (self.file, self.hints) = (file, hints) }

    func perform(_ command: StoreCommand, before end: ContinuousClock.Instant) async throws(StoreError) -> StoreReply {
        if !thread.loop.inEventLoop { state.withLock { $0.commandsOffThread += 1 } }
        if seen.isDown { throw .unreachable(reason: "cut off") }
        return try await file.perform(command, before: end)
    }

    func append(_ entry: [UInt8], to list: HistoryList, before end: ContinuousClock.Instant) async throws(StoreError) {
        do { try await Task.sleep(for: seen.appendDelay) } catch { throw .timedOut }
        if seen.isDown { throw .unreachable(reason: "cut off") }
        try await file.append(entry, to: list, before: end)
        if state.withLock({ exchange(&$0.failsAppend, with: false) }) { throw .timedOut }
    }

    func history(
        _ list: HistoryList, limit: Int, before end: ContinuousClock.Instant
    ) async throws(StoreError)
        -> [[UInt8]]
    {
        state.withLock { $0.historyReads += 1 }
        return try await file.history(list, limit: limit, before: end)
    }

    func mirror(_ mirrors: [TokenMirror], before _: ContinuousClock.Instant) throws(StoreError) {
        if state.withLock({ exchange(&$0.failsMirror, with: false) }) { throw .rejected(.noReplica) }
        state.withLock { for mirror in mirrors { for key in mirror.keys { $0.mirrors[key.name] = mirror.token } } }
    }

    func run() {}
    func note(_ record: AuditRecord) { state.withLock { $0.audit.append(record) } }
    func write(_ record: AuditRecord) { note(record) }
    func post(_ report: AlarmReport, before _: ContinuousClock.Instant) {
        state.withLock { $0.alarms += report.raised }
    }
}
