import Basics
import CurlClient
import KeeperCore
import Synchronization
import TestSupport
import Testing
import WeChatSimulator

/// Tests that acknowledged events survive Redis failures, and that a backlog never affects tokens.
@Suite(.throttled) struct EventLossTests {
    enum RedisLoss: CaseIterable {
        case emptyRestart
        case flush
        case oldBackup
        /// Redis evicts one key from each queue.
        case eviction
    }

    private static let isDown: SimulatedSubscriber.Behavior = { _ in .status(502) }

    @Test(arguments: RedisLoss.allCases)
    func `queued events survive data loss in Redis`(loss: RedisLoss) async throws {
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown) { fixture in
            let redis = fixture.cluster.redis
            try await redis.run("SAVE")
            let messages = try await fixture.pushMany(40)

            switch loss {
            case .emptyRestart, .oldBackup:
                await redis.stop()
                if loss == .emptyRestart {
                    try await ProcessResult(running: "rm", ["\(fixture.cluster.sandbox.path)/\(redis.port).rdb"])
                        .checked()
                }
                try await redis.start()
            case .flush:
                try await redis.run("FLUSHDB")
            case .eviction:
                for key in try await redis.run("KEYS", "*:ids").split(separator: "\n") {
                    try await redis.run("DEL", String(key))
                }
            }

            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `a backlog that fills Redis loses no tokens or events`() async throws {
        let plan = { (plan: inout ClusterPlan) in
            plan.apps.append(LabApp(classic, .classic))
            // The ACL prevents the nodes from reading the memory limit.
            plan.redisSettings = ["maxmemory 5mb", "user default on nopass ~* &* +@all -@dangerous"]
        }
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown, plan: plan) { fixture in
            var messages: Set<String> = []
            await fixture.cluster.expectNoClientImpact {
                messages = try await fixture.pushMany(150, padding: 20_000)
                try await eventually(fixture.cluster.front, shows: "paused them for ten minutes")
                try await fixture.cluster.leader()
            }

            try await fixture.expectPushDelivery(messages)
        }
    }

    @Test func `a backlog that does not fit in Redis is fully delivered`() async throws {
        try await CallbackFixture.with(behavior: Self.isDown, plan: { $0.redisSettings = ["maxmemory 8mb"] }) {
            fixture in
            await fixture.cluster.redis.stop()
            let messages = try await fixture.pushMany(120, padding: 20_000)
            try await fixture.cluster.redis.start()
            try await eventually(fixture.cluster.front, shows: "the Redis queue for subscriber wxstable/worker is full")

            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `a single node keeps its backlog when it joins a cluster under a new name`() async throws {
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown, plan: { $0.startsNodes = false }) { fixture in
            let node = fixture.cluster.nodes[0]
            let section = String(try #require(readFile(node.file).firstMatch(of: /(?s)cluster:.*?\nnode:/)).output)
            try node.configure(replacing: section, with: "node:")
            try await node.start()
            let messages = try await fixture.pushMany(20, at: [0])
            try await node.stop()

            // The other node becomes the leader, and does not have the single node's secret.
            try await fixture.cluster.nodes[1].start()
            try await fixture.cluster.leader(after: node)
            try node.configure(replacing: "node:\n  id: a", with: section + "\n  id: renamed")
            try await node.start()

            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `a small inbox-size on one node does not drop events from other nodes`() async throws {
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown) { fixture in
            let messages = try await fixture.pushMany(40, at: [0], padding: 20_000)
            let small = fixture.cluster.nodes[1]
            try await small.stop()
            try small.configure(replacing: "  id: b", with: "  id: b\n  inbox-size: 1MB")
            try await small.start()
            try await fixture.push(SimulatedPusher.text("one more"), at: 1)

            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `events queued in Redis survive the loss of a node's disk`() async throws {
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown) { fixture in
            let messages = try await fixture.pushMany(40, at: [1])
            try await eventually(fixture.cluster.nodes[1].http, shows: #""backlog":40,"client":"worker""#, at: "/inbox")
            try await eventually(fixture.cluster.nodes[1].http, shows: #""spooled":0"#, at: "/inbox")
            await fixture.cluster.nodes[1].kill()
            try await ProcessResult(running: "rm", ["-r", "\(fixture.cluster.sandbox.path)/state-b"]).checked()

            try await fixture.expectDelivery(messages)
        }
    }

    @Test(.enabled("needs user namespaces") { await canUnshare() })
    func `a node with a full disk accepts pushes once its backlog drains`() async throws {
        let plan = { (plan: inout ClusterPlan) in
            plan.isSingleNode = true
            plan.startsNodes = false
        }
        try await CallbackFixture.with(behavior: Self.isDown, plan: plan) { fixture in
            // A node keeps 128 MB free, which leaves 2 MB for events.
            try await fixture.cluster.startNode(withDiskSize: "130m")

            var messages: Set<String> = []
            try await eventually("a push is not acknowledged") {
                let message = SimulatedPusher.text("\(messages.count)" + String(repeating: ".", count: 50_000))
                guard try await fixture.push(message, .init { $0.timeout = .seconds(30) }) == .success else {
                    return true
                }
                messages.insert(message)
                return false
            }
            try await eventually(fixture.cluster.front, shows: "inbox.sqlite has less than 128 MB free")
            try await fixture.expectDelivery(messages)

            #expect(try await fixture.push(SimulatedPusher.text("one more")) == .success)
            // With so little room the fault stays, or it would come and go with every few pushes.
            try await fixture.expectDelivery([SimulatedPusher.text("one more")])
            #expect(try await fixture.cluster.front.get("/health").text.contains(#""faults":["disk"]"#))
        }
    }

    @Test func `a node that cannot write is degraded and leaves its pushes to a peer`() async throws {
        try await CallbackFixture.with(nodes: 2, plan: { $0.balancers = [.haproxy] }) { fixture in
            let cluster = fixture.cluster
            let node = cluster.nodes[0]
            let folder = "\(cluster.sandbox.path)/state-a"
            try await cluster.waitForHeartbeats()
            try await fixture.pushMany(1)
            // A running node could restore its folder between these two steps.
            node.send(.suspend)
            try await ProcessResult(running: "mv", [folder, folder + ".moved"]).checked()
            try cluster.sandbox.write("not a directory", to: "state-a")
            node.send(.resume)

            // The node finds the fault only when a push reaches it, and that push must succeed too.
            let pusher = SimulatedPusher(url: "\(cluster.publicFront.url)/callback/\(stable)", keys: fixture.keys)
            try await eventually("the node is degraded", every: .milliseconds(100)) {
                let outcome = try await pusher.push(SimulatedPusher.text("hello"), .init { $0.timeout = .seconds(30) })
                try #require(outcome == .success)
                return try await node.http.get("/health").text.contains(#""faults":["disk"]"#)
            }
            try await eventually(node.http, shows: "cannot store events on its disk")

            try await ProcessResult(running: "rm", [folder]).checked()
            try await ProcessResult(running: "mv", [folder + ".moved", folder]).checked()
            try await eventually(node.http, shows: #""faults":[]"#, at: "/health")
        }
    }

    @Test func `the queue drains without a leader`() async throws {
        let plan = { (plan: inout ClusterPlan) in plan.leaseTTL = .seconds(3) }
        try await CallbackFixture.with(nodes: 2, behavior: Self.isDown, plan: plan) { fixture in
            let messages = try await fixture.pushMany(10)
            try await fixture.cluster.redis.run("ACL", "SETUSER", "default", "resetkeys", "~*:events:*", "~*probe")
            try await fixture.cluster.waitUntilLeaderless()

            try await fixture.expectDelivery(messages)
        }
    }

    @Test func `an entry that fails to decrypt raises an alarm and is repaired`() async throws {
        try await CallbackFixture.with(behavior: Self.isDown) { fixture in
            let messages = try await fixture.pushMany(1)
            let key = fixture.cluster.redisKey("events:queue:\(stable)/program")
            try await eventually("the event is queued") { try await fixture.cluster.redis.run("HLEN", key) == "1" }
            try await fixture.cluster.redis.run("HSET", key, fixture.cluster.redis.run("HKEYS", key), "nonsense")
            try await eventually(fixture.cluster.front, shows: "a different cluster.secret")

            try await fixture.expectPushDelivery(messages)
        }
    }

    @Test func `the discard command clears every running node and lists the others as pending`() async throws {
        try await CallbackFixture.with(nodes: 3) { fixture in
            let front = fixture.cluster.front
            try await fixture.cluster.waitForHeartbeats()
            try await fixture.pushMany(4, at: [0, 1])
            let survivors = try await fixture.pushMany(1, at: [2], prefix: "survivor")
            try await fixture.cluster.nodes[2].stop()

            let response = try await front.post("/operate/events/discard", ["subscriber": "worker"])
            #expect(response.text == #"{"discarded":5,"pending":["c"]}"#)

            try await fixture.cluster.nodes[2].start()
            #expect(try await fixture.pull(until: survivors) == survivors)
            try await eventually(front, shows: #""backlog":0,"client":"worker""#, at: "/inbox")
        }
    }

    @Test func `the console counts events stranded on a stopped node and reports their loss`() async throws {
        try await CallbackFixture.with(nodes: 2) { fixture in
            let front = fixture.cluster.front
            let node = fixture.cluster.nodes[1]
            try await fixture.pushMany(7, at: [1])
            try await fixture.waitForDeliveries(7)
            try await node.stop()
            // A peer counts as running for a second after it stops, and its delivered events are not recounted
            // until then. Restarting the other node ends that state for certain.
            try await fixture.cluster.nodes[0].stop()
            try await fixture.cluster.nodes[0].start()
            // Push one more event, so the total proves that the other node has read the stopped node's final report.
            try await fixture.pushMany(1, at: [0], prefix: "last")
            try await eventually(front, shows: #""backlog":8,"client":"worker""#, at: "/inbox")
            try await fixture.waitUntilProgramHasNoBacklog()

            try await fixture.cluster.redis.run("FLUSHDB")
            try await eventually(front, shows: #""spooled":7"#, at: "/inbox")
            try await eventually(front, shows: #""unqueued_events":7"#)
            #expect(try await front.post("/operate/remove-node", ["node": node.name]).text.contains("events (7)"))

            try await ProcessResult(running: "rm", ["-r", "\(fixture.cluster.sandbox.path)/state-b"]).checked()
            try await node.start()
            try await eventually(front, shows: "events were left in the old one (7)")
        }
    }

    @Test func `queued events do not keep Redis busy`() async throws {
        let arrivalCount = Atomic(0)
        let hangs: SimulatedSubscriber.Behavior = { _ in
            arrivalCount.add(1, ordering: .relaxed)
            try? await Task.sleep(for: .seconds(50))
            return .success
        }
        var keys = SimulatedKeys(receiver: stable)
        keys.aesKey = nil
        try await SimulatedSubscriber.run(keys: keys, behavior: hangs) { program in
            let subscribers = (1...32).map { "{ id: s\($0), url: '\(program.url)' }" }.joined(separator: ", ")
            try await withCluster {
                $0.nodes = 1
                $0.apps = [LabApp(stable, settings: "callback: { \(keys.yaml), subscribers: [\(subscribers)] }")]
            } do: { cluster in
                let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(stable)", keys: keys)
                try await pusher.push(SimulatedPusher.text("hello"))
                try await eventually("all subscribers hang") { arrivalCount.load(ordering: .relaxed) == 32 }

                // Polling is driven by timers, so a faster machine does not run more scripts.
                let start = ContinuousClock.now
                try await cluster.redis.run("CONFIG", "RESETSTAT")
                try await Task.sleep(for: .seconds(3))
                let stats = try await cluster.redis.run("INFO", "commandstats")
                let scriptCount = try #require(stats.firstMatch(of: /evalsha:calls=(\d+)/).flatMap { Double($0.1) })
                #expect(scriptCount / (.now - start).inSeconds < 32)
            }
        }
    }

    @Test func `an app does not inherit the backlog when its CorpID changes`() async throws {
        let first = SimulatedKeys(receiver: "wwfirst")
        let callback = "callback: { \(first.yaml), subscribers: [{ id: worker, client: worker }] }"
        try await withCluster {
            $0.nodes = 1
            $0.apps = [LabApp("hr", .wecom, corporation: first.receiver, settings: callback)]
            $0.clients = [CallbackFixture.workerClient]
        } do: { cluster in
            let node = cluster.nodes[0]
            let pusher = SimulatedPusher(url: "\(node.http.url)/callback/hr", keys: first)
            #expect(try await pusher.push(SimulatedPusher.text("salary"), .init { $0.isWeCom = true }) == .success)
            try node.configure(replacing: first.receiver, with: "wwsecond")
            try await ProcessResult(running: "wxkeeper", ["reload", "--config", node.file]).checked()

            #expect(try await node.http.using(key: CallbackFixture.workerKey).get("/events").text == #"{"events":[]}"#)
            try await eventually(node.http, shows: #""removed":true"#, at: "/inbox")
            let fields = ["appid": "hr", "subscriber": "worker", "corpid": first.receiver]
            #expect(try await node.http.post("/operate/events/discard", fields)["discarded"] == "1")
        }
    }
}

extension Cluster {
    /// Starts the first node with its state directory on a tmpfs of the given size.
    fileprivate func startNode(withDiskSize size: String) async throws {
        let environment = ["PROGRAM": try Program.find("wxkeeper"), "SIZE": size, "FOLDER": sandbox.path + "/state-a"]
        try await nodes[0].start(TestProgram.path("with_small_disk.sh"), environment: environment)
    }
}

extension CallbackFixture {
    /// Pushes distinct messages to the nodes round robin, and returns them once all are acknowledged.
    @discardableResult
    func pushMany(
        _ count: Int,
        at nodes: [Int]? = nil,
        padding: Int = 0,
        prefix: String = "message"
    ) async throws -> Set<String> {
        let nodes = nodes ?? Array(cluster.nodes.indices)
        let messages = try await (0..<count).concurrentMap(limit: 4) { index in
            let message = SimulatedPusher.text("\(prefix) \(index)" + String(repeating: ".", count: padding))
            let response = try await push(message, at: nodes[index % nodes.count], .init { $0.timeout = .seconds(30) })
            guard response == .success else { throw LabError("a push got \(response)") }
            return message
        }
        return Set(messages)
    }

    /// Brings both subscribers back, and waits until they have the messages and no backlog is left.
    func expectDelivery(_ messages: Set<String>) async throws {
        try await expectPushDelivery(messages)
        _ = try await pull(until: messages)
        try await waitUntilProgramHasNoBacklog()
    }

    func expectPushDelivery(_ messages: Set<String>) async throws {
        program.setBehavior { _ in .success }
        var missingCount = 0
        try await eventually("the program has every event: \(missingCount) are missing", every: .milliseconds(200)) {
            missingCount = messages.subtracting(program.messages).count
            return missingCount == 0
        }
    }

    /// Pulls and acknowledges events until the worker has all of `messages`, and returns everything it received.
    fileprivate func pull(until messages: Set<String>) async throws -> Set<String> {
        struct Page: Decodable {
            let events: [[String: String]]
        }

        var received: Set<String> = []
        try await eventually("the worker has every event: \(messages.subtracting(received).count) are missing") {
            let events =
                (try? JSON.decode(Page.self, from: await worker.get("/events?appid=\(stable)&wait=1").body))?.events
                ?? []
            received.formUnion(events.compactMap { $0["message"] })
            let ids = events.compactMap { $0["id"] }
            try await worker.send("POST", "/events/ack", json: #"{"appid":"\#(stable)","ids":\#(ids)}"#)
            return messages.isSubset(of: received)
        }
        return received
    }
}
