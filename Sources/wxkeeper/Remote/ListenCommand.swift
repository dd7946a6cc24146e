import ArgumentParser
import Basics
import CurlClient
import FoundationEssentials
import KeeperMessages
import KeeperServer
import Synchronization
import Threads
import WeChatCallbacks

struct ListenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "listen",
        abstract: Localized(
            en: "Fetch an app's events, and post each to a local program as WeChat would.",
            zh: "拉取应用的事件，按微信推送的格式转发给本地程序。"
        ).translated
    )

    private static let wait = Duration.seconds(25)
    private static let deliveryTimeout = Duration.seconds(60)
    /// How long an event waits for the answer to the one before it.
    private static let patience = Duration.seconds(10)
    /// How many events of a backlog go to the program at once, as from a node.
    private static let backlogWidth = 16
    /// The node has refused the key, the app or the request, and would do so again.
    private static let finalStatuses = [400, 401, 403, 404]

    @Argument(help: ArgumentHelp(en: "The app.", zh: "应用的 appid。")) var appid: String

    @Option(help: ArgumentHelp(en: "The program's callback URL.", zh: "本地程序的回调 URL。", valueName: "url"))
    var to: String

    @OptionGroup var node: RemoteOptions

    func run() async throws {
        let target = try targetURL()
        let program = CurlClient(keepsConnections: true)
        // The first answer comes at once, so a wrong key is reported before we claim to be listening.
        var events = try await fetch(waiting: .zero)
        Console.error(ListenPhrase.started(appid: appid, url: "\(target)").translated)

        let open = OpenEvents()
        try await withThrowingDiscardingTaskGroup { group in
            group.addTask { try await keepAcknowledging(open) }
            while true {
                for round in Self.rounds(of: events) {
                    var ends: [AsyncStream<Void>] = []
                    for event in round {
                        guard let request = event.push?.request(to: target, eventID: event.id) else { continue }
                        open.begin(event.id)
                        let response = try await send(request, with: program)
                        let (end, ending) = AsyncStream<Void>.makeStream()
                        ends.append(end)
                        group.addTask {
                            defer { ending.finish() }
                            let status = try? await response.readAll(limit: request.responseLimit).status
                            try finish(event, status: status, notingIn: open)
                        }
                    }
                    await Self.waitBriefly(for: ends)
                }
                events = try await fetch(skipping: open.ids)
            }
        }
    }

    /// One event at a time, which keeps their order, unless they are part of a large backlog.
    private static func rounds(of events: [EventsDocument.Event]) -> [ArraySlice<EventsDocument.Event>] {
        // These times are in UTC, so their texts sort as they do.
        let lateBefore = (Date.now - patience.inSeconds).rfc3339()
        let isBehind = events.count > backlogWidth && events.contains { $0.receivedAt < lateBefore }
        let width = isBehind ? backlogWidth : 1
        return stride(from: 0, to: events.count, by: width).map { events.dropFirst($0).prefix(width) }
    }

    private static func waitBriefly(for ends: [AsyncStream<Void>]) async {
        await withTimeout(patience) {
            for end in ends {
                for await _ in end {}
            }
        }
    }

    private func targetURL() throws(CommandError) -> HTTPURL {
        do {
            return try HTTPURL(to)
        } catch {
            throw CommandError(.usage, translated: "--to: \(error)")
        }
    }

    private func fetch(waiting wait: Duration) async throws -> [EventsDocument.Event] {
        let query: KeyValuePairs<String, String?> = ["appid": appid, "wait": "\(wait.wholeSeconds)", "push": "true"]
        let document: EventsDocument = try await askNode { try await node.get("/events", query: query, waiting: wait) }
        return document.events
    }

    /// The node hands an event out again after a minute, when a slow program may still be working on it.
    private func fetch(skipping openIDs: Set<String>) async throws -> [EventsDocument.Event] {
        // An open event that fails during a long wait would be skipped although it is due.
        let wait = openIDs.isEmpty ? Self.wait : .seconds(1)
        return try await fetch(waiting: wait).filter { !openIDs.contains($0.id) }
    }

    /// Returns once the request has begun to leave, and so waits while the program is not running.
    private func send(_ request: CurlRequest, with program: CurlClient) async throws -> CurlStream {
        var pause = Pause()
        while true {
            if let stream = try? await program.open(request, before: .now + Self.deliveryTimeout) { return stream }
            try await pause.wait(because: ListenPhrase.programUnreachable(url: "\(request.url)").translated)
        }
    }

    /// Prints a line, which has nothing of the event's content; `status` is nil if the program has not answered.
    private func finish(_ event: EventsDocument.Event, status: Int?, notingIn open: OpenEvents) throws {
        let statusText = status?.description ?? "-"
        var words = [event.receivedAt, event.id, event.type, statusText]
        if let status, (200..<300).contains(status) {
            open.noteDelivered(event.id)
        } else {
            open.end([event.id])
            words.append(ListenPhrase.comesAgain.translated)
        }

        let fields = ["id": event.id, "received_at": event.receivedAt, "type": event.type, "status": statusText]
        try Console.print(node.output.json ? String(utf8: JSON.encode(fields)) : words.joined(separator: "  "))
    }

    /// The node may be far away, so no event waits for the acknowledgement of the one before it.
    private func keepAcknowledging(_ open: OpenEvents) async throws {
        while true {
            let ids = open.delivered(upTo: EventBroker.maxFetchCount)
            if ids.isEmpty {
                try await Task.sleep(for: .milliseconds(50))
                continue
            }
            let body = JSON.encode(EventsDocument.Acknowledgement(appid: appid, ids: ids))
            let _: [String: Int] = try await askNode { try await node.change("POST", "/events/ack", body: body) }
            open.end(ids)
        }
    }

    /// Repeats a request while the node, or its Redis, is away.
    private func askNode<Body: Decodable>(_ send: () async throws -> CurlResponse) async throws -> Body {
        var pause = Pause()
        while true {
            var status: Int?
            do {
                let response = try await send()
                status = response.status
                return try node.body(of: response)
            } catch let error as CommandError {
                let isFinal = status.map(Self.finalStatuses.contains) ?? (error.status != .unreachable)
                if isFinal { throw error }
                try await pause.wait(because: error.message)
            }
        }
    }
}

/// The events that have gone to the program, until they have failed or the node has confirmed their acknowledgement.
private final class OpenEvents: Sendable {
    private enum Stage {
        case underWay, delivered
    }

    private let stages = Mutex<[String: Stage]>([:])

    var ids: Set<String> { stages.withLock { Set($0.keys) } }

    func begin(_ id: String) {
        stages.withLock { $0[id] = .underWay }
    }

    func noteDelivered(_ id: String) {
        stages.withLock { $0[id] = .delivered }
    }

    func delivered(upTo limit: Int) -> [String] {
        stages.withLock { stages in
            Array(stages.filter { $0.value == .delivered }.keys.prefix(limit))
        }
    }

    func end(_ ids: [String]) {
        stages.withLock { stages in
            for id in ids {
                stages[id] = nil
            }
        }
    }
}

/// Waits a second between tries, and says why only the first time.
private struct Pause {
    private var hasWarned = false

    mutating func wait(because reason: String) async throws {
        if !hasWarned {
            Console.warn(ListenPhrase.waiting(reason: reason).translated)
            hasWarned = true
        }
        try await Task.sleep(for: .seconds(1))
    }
}
