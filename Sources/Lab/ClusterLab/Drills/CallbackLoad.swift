import Basics
import CurlClient
import Synchronization
package import WeChatSimulator

/// Generates callback traffic for a dedicated app, and records what its four subscribers receive.
///
/// `bot` and `crm` are push subscribers, and `bot` also replies. `worker` pulls from `/events`, and `laptop` runs
/// `wxkeeper listen`. Pushes go through the cluster's `publicFront`, and all other requests through its `front`.
package final class CallbackLoad: Sendable {
    package enum Subscriber: CaseIterable, Sendable {
        case bot, crm, worker, laptop
    }

    private struct Fetched: Decodable {
        struct Event: Decodable {
            let id: String
            let message: String
        }

        let events: [Event]
    }

    private struct State {
        var pushCount = 0
        var acknowledged: Set<String> = []
        var replyCount = 0
        var fetched: [String] = []
        var isWorkerOffline = false
        var listener: ChildProcess?
        var laptopKey = ""
    }

    package static let app = "wxcallbacks"

    private let cluster: Cluster
    private let keys = SimulatedKeys(receiver: app)
    private let bot: SimulatedSubscriber
    private let crm: SimulatedSubscriber
    private let laptop: SimulatedSubscriber
    private let state = Mutex(State())

    /// Adds the app and its subscribers to a running cluster, then runs `body`.
    ///
    /// Adding the app causes one token fetch.
    package static func with(_ cluster: Cluster, _ body: (CallbackLoad) async throws -> Void) async throws {
        try await SimulatedSubscriber.run(keys: SimulatedKeys(receiver: app)) { bot in
            try await SimulatedSubscriber.run(keys: SimulatedKeys(receiver: app)) { crm in
                try await SimulatedSubscriber.run(keys: SimulatedKeys(receiver: app)) { laptop in
                    try await CallbackLoad(cluster: cluster, bot: bot, crm: crm, laptop: laptop).run(body)
                }
            }
        }
    }

    private init(cluster: Cluster, bot: SimulatedSubscriber, crm: SimulatedSubscriber, laptop: SimulatedSubscriber) {
        self.cluster = cluster
        self.bot = bot
        self.crm = crm
        self.laptop = laptop
    }

    /// The number of pushes that WeChat considers delivered.
    package var acknowledgedCount: Int { state.withLock { $0.acknowledged.count } }

    /// The number of the bot's replies that WeChat decrypted successfully.
    package var replyCount: Int { state.withLock { $0.replyCount } }

    /// The number of duplicate deliveries across all subscribers.
    package var duplicateCount: Int { duplicateCounts.values.reduce(0, +) }

    /// The number of duplicate deliveries to each subscriber.
    package var duplicateCounts: [String: Int] { messagesBySubscriber.mapValues { $0.count - Set($0).count } }

    /// The number of acknowledged events that each subscriber has not received yet.
    package var missingCounts: [String: Int] { missingCounts(among: state.withLock { $0.acknowledged }) }

    /// Pushes distinct messages with the same sender and timestamp.
    ///
    /// Returns once every push has completed or timed out.
    /// - Parameter maxConcurrent: While this many pushes are open, the next one waits, and the rate drops.
    package func push(
        _ count: Int,
        perSecond: Int,
        maxConcurrent: Int = 200,
        _ options: SimulatedPusher.Options = .init()
    ) async throws {
        let start = ContinuousClock.now
        try await (0..<count).concurrentMap(limit: maxConcurrent) { index in
            try await Task.sleep(until: start + .seconds(index) / perSecond)
            try await self.pushOne(options)
        }
    }

    /// Pushes a new message, and waits until it completes or times out.
    @discardableResult
    func pushOne(_ options: SimulatedPusher.Options) async throws -> SimulatedPusher.Outcome {
        let number = state.withLock { state in
            state.pushCount += 1
            return state.pushCount
        }
        let message = SimulatedPusher.text("message \(number)")
        let outcome = try await pusher.push(message, options)
        record(outcome, for: message)
        return outcome
    }

    /// Pushes `message`, and has the bot respond with `reply` from now on.
    package func push(_ message: String, replyingWith reply: String) async throws -> SimulatedPusher.Outcome {
        bot.setBehavior { _ in .reply(reply) }
        return try await pusher.push(message)
    }

    /// Takes subscribers down (all of them by default).
    package func stopSubscribers(_ subscribers: Set<Subscriber> = Set(Subscriber.allCases)) async {
        for subscriber in subscribers {
            switch subscriber {
            case .bot: bot.setBehavior { _ in .hangUp }
            case .crm: crm.setBehavior { _ in .status(502) }
            case .worker: state.withLock { $0.isWorkerOffline = true }
            case .laptop: await state.withLock { $0.listener }?.kill()
            }
        }
    }

    /// Brings subscribers back up (all of them by default).
    package func startSubscribers(_ subscribers: Set<Subscriber> = Set(Subscriber.allCases)) async throws {
        for subscriber in subscribers {
            switch subscriber {
            case .bot: bot.setBehavior(SimulatedSubscriber.echo)
            case .crm: crm.setBehavior { _ in .success }
            case .worker: state.withLock { $0.isWorkerOffline = false }
            case .laptop: try await startListener()
            }
        }
    }

    /// Triggers the operator's "retry now" for every subscriber, to avoid waiting for claims to expire.
    package func retryNow() async throws {
        for subscriber in messagesBySubscriber.keys {
            try await cluster.front.post("/operate/events/retry", ["appid": Self.app, "subscriber": subscriber])
        }
    }

    /// Waits until every event acknowledged so far has reached every subscriber, and throws after `timeout`.
    package func waitForAllEvents(within timeout: Duration = .seconds(60)) async throws {
        let acknowledged = state.withLock { $0.acknowledged }
        var missing: [String: Int] = [:]
        try await eventually("no event is missing: \(missing)", within: timeout, every: .milliseconds(500)) {
            missing = missingCounts(among: acknowledged)
            return missing.values.allSatisfy { $0 == 0 }
        }
    }

    private var pusher: SimulatedPusher {
        let front = cluster.publicFront
        return SimulatedPusher(url: "\(front.url)/callback/\(Self.app)", keys: keys, caFile: front.caFile)
    }

    private var messagesBySubscriber: [String: [String]] {
        ["bot": bot.messages, "crm": crm.messages, "laptop": laptop.messages, "worker": state.withLock { $0.fetched }]
    }

    private func missingCounts(among messages: Set<String>) -> [String: Int] {
        messagesBySubscriber.mapValues { messages.subtracting($0).count }
    }

    private func startListener() async throws {
        let trust = cluster.front.caFile.map { ["--ca-file", $0] } ?? []
        let listener = try await cluster.sandbox.start(
            cluster.plan.program,
            ["listen", Self.app, "--to", laptop.url] + trust,
            environment: ["WXKEEPER_URL": cluster.front.url, "WXKEEPER_KEY": state.withLock { $0.laptopKey }]
        )
        state.withLock { $0.listener = listener }
    }

    private func record(_ outcome: SimulatedPusher.Outcome, for message: String) {
        state.withLock { state in
            if outcome.isAcknowledged {
                state.acknowledged.insert(message)
            }
            if case .reply = outcome {
                state.replyCount += 1
            }
        }
    }

    private func run(_ body: (CallbackLoad) async throws -> Void) async throws {
        try await addApp()
        let worker = cluster.front.using(key: try await addClient("worker"))
        let laptopKey = try await addClient("laptop")
        state.withLock { $0.laptopKey = laptopKey }
        try await startSubscribers()

        try await withThrowingDiscardingTaskGroup { group in
            group.addTask { await self.keepFetching(as: worker) }
            defer { group.cancelAll() }
            try await body(self)
        }
        await stopSubscribers()
    }

    private func keepFetching(as worker: LabClient) async {
        while !Task.isCancelled {
            guard !state.withLock({ $0.isWorkerOffline }), let response = try? await worker.get("/events?wait=1"),
                let events = try? JSON.decode(Fetched.self, from: response.body).events
            else {
                try? await Task.sleep(for: .milliseconds(200))
                continue
            }
            state.withLock { $0.fetched += events.map(\.message) }
            _ = try? await worker.send(
                "POST",
                "/events/ack",
                json: String(utf8: JSON.encode(["ids": events.map(\.id)]))
            )
        }
    }

    private func addApp() async throws {
        func fields(_ keys: SimulatedKeys) -> String {
            #""token":"\#(keys.token)","aes-key":"\#(keys.aesKey ?? "")""#
        }
        let secret = Crypto.randomBytes(16).hex
        cluster.wechat.put(SimulatedApp(id: Self.app, secret: secret))
        let settings = """
            {"secret":"\(secret)","callback":{\(fields(keys)),"subscribers":[
              {"id":"bot","url":"\(bot.url)","replies":true,\(fields(bot.keys))},
              {"id":"crm","url":"\(crm.url)",\(fields(crm.keys))},
              {"id":"worker","client":"worker"},
              {"id":"laptop","client":"laptop",\(fields(laptop.keys))}]}}
            """
        try await put("/admin/apps/\(Self.app)", settings)
        try await cluster.token(of: Self.app)
    }

    private func addClient(_ id: String) async throws -> String {
        try await put("/admin/clients/\(id)", #"{"apps":["\#(Self.app)"],"can":["listen"]}"#)["key"] ?? ""
    }

    @discardableResult
    private func put(_ path: String, _ json: String) async throws -> CurlResponse {
        let response = try await cluster.front.using(key: cluster.plan.adminKey).send("PUT", path, json: json)
        guard response.status == 200 else {
            throw LabError("PUT \(path) returned HTTP \(response.status): \(response.text)")
        }
        return response
    }
}
