import Foundation
import KeeperCore
import KeeperStore
import TestSupport

let crm = Subscriber.ID(app: AppID("wx1"), name: "crm")
let bot = Subscriber.ID(app: AppID("wx1"), name: "bot")

extension Backend {
    /// Runs `body` with an empty inbox of this kind, and with that of another process, which has not used it yet.
    func withInbox(maxBytes: Int = 1 << 20, _ body: (any Inbox, any Inbox) async throws -> Void) async throws {
        switch self {
        case .redis, .valkey:
            try await withRedis(program: rawValue) { store, _ in
                try await closing({ RedisInbox(beside: store, maxBytes: maxBytes) }, body)
            }
        case .file:
            try await Sandbox.with { sandbox in
                try await closing({ SQLiteInbox(folder: sandbox.path, maxBytes: maxBytes) }, body)
            }
        }
    }

    private func closing(_ make: () -> any Inbox, _ body: (any Inbox, any Inbox) async throws -> Void) async throws {
        let first = make()
        let second = make()
        try await body(first, second)
        await first.close()
        await second.close()
    }
}

func eventID(_ number: Int) -> String {
    String(String(repeating: "0", count: 32).appending("\(number)").suffix(32))
}

func arrival(_ number: Int, for subscribers: [Subscriber.ID] = [crm], size: Int = 10, at time: Date = .now) -> Arrival {
    let event = StoredEvent(id: eventID(number), receivedAt: time, sealedMessage: String(repeating: "x", count: size))
    return Arrival(event, for: subscribers, mark: event.id)
}

extension Inbox {
    /// The numbers of the events that a claim brings.
    func take(
        _ claim: Claim = .byThisNode,
        from subscriber: Subscriber.ID = crm,
        limit: Int = 100
    ) async throws -> [Int] {
        try await self.claim(claim, from: subscriber, limit: limit).compactMap { Int($0.id) }
    }

    func finish(
        _ numbers: [Int],
        of subscriber: Subscriber.ID = crm,
        _ outcome: Settlement.Outcome = .done
    ) async throws {
        try await settle(numbers.map { Settlement(eventID($0), of: subscriber, outcome) })
    }
}
