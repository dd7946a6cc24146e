import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import RedisClient
import TestSupport

@testable import Callbacks
@testable import KeeperStore
@testable import Storage

let crm = Subscriber.ID(app: AppID("wx1"), name: "crm")
let bot = Subscriber.ID(app: AppID("wx1"), name: "bot")

func event(_ number: Int, for subscriber: Subscriber.ID = crm, size: Int = 10, at time: Date = .now) -> StoredEvent {
    let id = String((String(repeating: "0", count: 32) + "\(number)").suffix(32))
    let text = String(repeating: "x", count: size)
    return StoredEvent(subscriber: subscriber, id: id, receivedAt: time, encryptedMessage: text)
}

extension [StoredEvent] {
    var numbers: [Int] { compactMap { Int($0.id) } }
}

func withInbox(maxBytes: Int = 64 << 20, _ body: (Inbox, _ folder: String) async throws -> Void) async throws {
    try await Sandbox.with { sandbox in
        let inbox = Inbox(folder: sandbox.path, maxBytes: maxBytes)
        try await body(inbox, sandbox.path)
        await inbox.close()
    }
}

extension Inbox {
    /// Adds each event as a separate push, and returns the new ones.
    @discardableResult
    func add(events: [StoredEvent], isOffered: Bool = false) async throws -> [StoredEvent] {
        let additions = try await add(events.map { (Arrival(eventID: $0.id, events: [$0], note: "note"), isOffered) })
        return additions.flatMap { addition -> [StoredEvent] in
            guard case .added(let events) = addition else { return [] }
            return events
        }
    }
}

/// Runs `body` with a store on a dedicated server.
///
/// If `acl` isn't empty, the store authenticates as the user it creates.
func withRedisStore(acl: [String] = [], _ body: (RedisStore, RedisServer) async throws -> Void) async throws {
    try await withRedisServer { server in
        var endpoint = RedisEndpoint(host: "127.0.0.1", port: server.port)
        if !acl.isEmpty {
            try await ProcessResult(running: "redis-cli", ["-p", "\(server.port)"] + acl).checked()
            endpoint = RedisEndpoint(host: "127.0.0.1", port: server.port, user: "keeper", password: Secret("PASSWORD"))
        }
        let store = RedisStore(
            cluster: "prod",
            route: .address(endpoint),
            keyring: Keyring(Secret("secret")),
            logger: LogRecorder().logger
        )
        try await body(store, server)
        await store.close()
    }
}

func withSharedQueue(budget: Int = 24 << 20, _ body: (SharedQueue, RedisServer) async throws -> Void) async throws {
    try await withRedisStore { store, server in
        let queue = SharedQueue(in: store.session, name: "events") {
            var redisBudget = RedisBudget(totalBytes: 0)
            redisBudget.eventBytes = budget
            return redisBudget
        }
        try await body(queue, server)
        await queue.close()
    }
}

extension SharedQueue {
    @discardableResult
    func add(events: [StoredEvent]) async throws -> [Status] {
        try await offer(events, subscriberCount: 2)
    }

    func snapshot() async throws -> Snapshot {
        try await snapshot(at: .now)
    }
}
