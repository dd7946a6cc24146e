import Basics
import CurlClient
import FoundationEssentials
import Synchronization
import TestSupport
import Testing
import WeChatSimulator

private let workerKey = "the-key-of-the-worker"
private let worker = "{ id: worker, key: { value: \(workerKey) }, apps: all, can: [listen] }"
/// Plain mode has no receiver ID, so these keys work for any app.
private let plainKeys = SimulatedKeys(token: "thePlainToken", aesKey: nil, receiver: "")

/// Counts the messages that a subscriber has received but not responded to.
private final class HangingSubscriber: Sendable {
    private let currentCount = Atomic(0)

    var count: Int { currentCount.load(ordering: .relaxed) }

    /// Never responds to a message that contains `hang`, and echoes any other.
    var behavior: SimulatedSubscriber.Behavior {
        { message in
            guard message.contains("hang") else { return await SimulatedSubscriber.echo(message) }
            self.currentCount.add(1, ordering: .relaxed)
            try? await Task.sleep(for: .seconds(3600))
            return .hangUp
        }
    }
}

/// These tests run one at a time, because their floods would starve each other.
@Suite(.throttled, .serialized) struct IsolationTests {
    // MARK: Descriptors and connections

    @Test func `a hung subscriber shared by 64 apps does not exhaust file descriptors`() async throws {
        let hanging = HangingSubscriber()
        try await SimulatedSubscriber.run(keys: plainKeys, behavior: hanging.behavior) { program in
            let callback = "callback: { \(plainKeys.yaml), subscribers: [{ id: program, url: '\(program.url)' }] }"
            try await withCluster {
                $0.nodes = 2
                $0.startsNodes = false
                $0.apps = (0..<64).map { LabApp("wx\($0)", settings: callback) }
            } do: { cluster in
                try await cluster.startNodes(withFileLimit: 1024)
                try await cluster.plan.apps.concurrentMap(limit: 8) { app in
                    let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(app.id)", keys: plainKeys)
                    for number in 0..<16 {
                        let response = try await pusher.push(SimulatedPusher.text("hang \(number)"))
                        #expect(response == .success)
                    }
                }

                // Events are only sent concurrently once the backlog is ten seconds old.
                let end = ContinuousClock.now + .seconds(15)
                while .now < end {
                    try await cluster.nodes.concurrentMap { try await $0.readOnNewConnection("wx0") }
                    try await Task.sleep(for: .milliseconds(100))
                }

                #expect((1...512).contains(hanging.count))
                try await cluster.replaceToken(of: "wx0")
            }
        }
    }

    @Test func `reports open few connections to a frozen leader and reach its successor`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.startsNodes = false
        } do: { cluster in
            try await cluster.startNodes(withFileLimit: 1024)
            let leader = try await cluster.leader()
            let followers = cluster.nodes.filter { $0 !== leader }
            leader.send(.suspend)
            defer { leader.send(.resume) }

            // Reports of different tokens are forwarded separately. A node lets 64 wait per app, so send each 45.
            let statuses = try await (0..<90).concurrentMap(limit: 90) { number in
                try await followers[number % 2].http.report("unknown-\(number)", of: stable).status
            }

            #expect(Set(statuses) == [200])
            // Each follower opens about 15 for its reports.
            #expect((1..<60).contains(try await leader.countIncomingConnections()))
        }
    }

    @Test func `a flood of replayed pushes does not block reads or other pushes`() async throws {
        let hanging = HangingSubscriber()
        try await SimulatedSubscriber.run(keys: plainKeys, behavior: hanging.behavior) { program in
            let subscriber = "{ id: program, url: '\(program.url)', replies: only }"
            try await withCluster {
                $0.nodes = 1
                $0.startsNodes = false
                $0.apps = [LabApp(stable, settings: "callback: { \(plainKeys.yaml), subscribers: [\(subscriber)] }")]
            } do: { cluster in
                try await cluster.startNodes(withFileLimit: 1024)
                let url = "\(cluster.front.url)/callback/\(stable)"
                let time = "\(Int(Date.now.timeIntervalSince1970))"
                let signature = Crypto.sha1([plainKeys.token, time, "1"].sorted().joined().utf8).hex
                let target = try HTTPURL("\(url)?timestamp=\(time)&nonce=1&signature=\(signature)")
                let captured = CurlRequest(target, method: "POST", body: Array(SimulatedPusher.text("hang").utf8))

                // Send more replays than the node's connection limit.
                let attacker = CurlClient()
                let replays = await (0..<600).concurrentMap(limit: 16) { _ in
                    try? await attacker.open(captured, before: .now + .seconds(60))
                }
                try await eventually("the subscriber has the push") { hanging.count > 0 }

                try await cluster.nodes[0].readOnNewConnection(stable)
                let response = try await SimulatedPusher(url: url, keys: plainKeys).push(SimulatedPusher.text("hello"))
                #expect("\(response)".contains("echo: hello"))
                // The node sends four at a time and four more after each timeout, so a slow machine sees more.
                #expect(hanging.count <= 100)
                extendLifetime(replays)
            }
        }
    }

    @Test func `acknowledgements over the concurrency limit are rejected`() async throws {
        try await withPullSubscriber { cluster, _ in
            let client = cluster.front.using(key: workerKey)
            let body = String(utf8: JSON.encode(["ids": ["0123456789abcdef0123456789abcdef"]]))

            // Freeze Redis to keep the requests in flight.
            cluster.redis.freeze()
            defer { cluster.redis.wake() }
            try await eventually("one is rejected") {
                let statuses = try await (0..<200).concurrentMap(limit: 200) { _ in
                    try await client.send("POST", "/events/ack", json: body).status
                }
                return statuses.contains(429)
            }
        }
    }

    // MARK: CPU

    @Suite(.enabled(if: isCostRun)) struct CostTests {
        @Test func `line feeds do not make a forged push more expensive`() async throws {
            try await IsolationTests().withPullSubscriber { cluster, _ in
                let node = cluster.nodes[0]
                let time = Int(Date.now.timeIntervalSince1970)
                let target = "/callback/\(stable)?timestamp=\(time)&nonce=1&msg_signature=0"
                let ratio = try await node.costRatio(of: "\n", to: "A") { unit in
                    let text = String(repeating: unit, count: 16_000)
                    return try await node.http.send("POST", target, json: "<xml><Encrypt>\(text)</Encrypt></xml>")
                }
                // The ratio is about 0.7. Parsing the body before checking the signature makes it 2 to 8.
                #expect(ratio < 1.5)
            }
        }
    }

    // MARK: Keys and user input

    @Test func `markup in user input is delivered as text in compatible mode`() async throws {
        let texts = [
            "a[b[0]]>1", "<Encrypt>AAAA</Encrypt>", "]]></Content><Encrypt>AAAA</Encrypt><Content><![CDATA[",
            "]]></Content><Event>subscribe</Event><Content><![CDATA[",
        ]
        try await withPullSubscriber { cluster, keys in
            let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(stable)", keys: keys)
            for text in texts {
                let response = try await pusher.push(SimulatedPusher.text(text), .init { $0.isCompatible = true })
                #expect(response == .success, "\(text)")
            }

            var events = ""
            try await eventually("the worker has every message: \(events)") {
                events += try await cluster.front.using(key: workerKey).get("/events?wait=1").text
                return events.ranges(of: #""type":"#).count >= texts.count
            }
            #expect(events.ranges(of: #""type":"text""#).count == texts.count)
        }
    }

    @Test(arguments: [
        "", "token: { value: anotherToken }", "aes-key: { value: \(String(repeating: "B", count: 43)) }", "mode: plain",
        "token: { value: anotherToken }, aes-key: { value: \(String(repeating: "A", count: 42))B }",
        "token: { value: theAccountsToken }, mode: plain",
    ])
    func `listening is rejected if the subscriber shares a key with the account`(settings: String) async throws {
        try await withPullSubscriber(settings) { cluster, keys in
            let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(stable)", keys: keys)
            try await pusher.push(SimulatedPusher.text("hello"))
            let client = cluster.front.using(key: workerKey)

            try #require(try await client.get("/events?push=true").status == 403)
            let listener = try await cluster.sandbox.start(
                "wxkeeper",
                ["listen", stable, "--to", "http://127.0.0.1:1/"],
                environment: ["WXKEEPER_URL": cluster.front.url, "WXKEEPER_KEY": workerKey]
            )
            try await listener.ended()

            #expect(listener.output.contains("its own token and aes-key"))
            #expect(try await client.get("/events?wait=25").text.contains("hello"))
        }
    }

    @Test func `the log says that smart robots are not supported`() async throws {
        try await withPullSubscriber { cluster, keys in
            var robotKeys = keys
            robotKeys.receiver = ""
            let pusher = SimulatedPusher(url: "\(cluster.front.url)/callback/\(stable)", keys: robotKeys)

            #expect(try await pusher.push("{}") == .status(403))
            try await eventually("it is logged") {
                cluster.nodes[0].log.contains("smart robots are not supported")
            }
        }
    }

    /// Runs `body` against one node that has a safe-mode app and a pull subscriber named `worker`.
    private func withPullSubscriber(
        _ settings: String = "",
        _ body: (Cluster, SimulatedKeys) async throws -> Void
    ) async throws {
        let keys = SimulatedKeys(token: "theAccountsToken", aesKey: String(repeating: "A", count: 43), receiver: stable)
        let callback = "callback: { \(keys.yaml), subscribers: [{ id: worker, client: worker, \(settings) }] }"
        try await withCluster {
            $0.nodes = 1
            $0.apps = [LabApp(stable, settings: callback)]
            $0.clients = [worker]
        } do: { cluster in
            try await body(cluster, keys)
        }
    }
}

extension Cluster {
    /// Starts all nodes with this hard limit on open files, and waits until they serve every token.
    fileprivate func startNodes(withFileLimit limit: Int) async throws {
        let environment = ["PROGRAM": try Program.find("wxkeeper"), "LIMIT": "\(limit)"]
        for node in nodes {
            try await node.start(TestProgram.path("with_file_limit.sh"), environment: environment)
        }
        try await recover()
    }
}

extension LabNode {
    /// Throws unless the node accepts a connection and serves the app's token on it.
    fileprivate func readOnNewConnection(_ app: String) async throws {
        let url = try HTTPURL("\(http.url)/token?appid=\(app)")
        let request = CurlRequest(url, headers: ["Authorization": "Bearer \(http.key)"])
        let response = try await CurlClient.shared.send(request, timeout: .seconds(30))
        try #require(response.status == 200)
    }

    fileprivate func countIncomingConnections() async throws -> Int {
        // Each row has the remote port in hexadecimal, followed by the state, which is 01 for "established".
        let port = String(http.port, radix: 16, uppercase: true)
        return try await ProcessResult(running: "cat", ["/proc/net/tcp"]).output.ranges(of: ":\(port) 01 ").count
    }

    /// Returns the node's CPU cost for requests filled with `hostile`, relative to `baseline`.
    fileprivate func costRatio(
        of hostile: String,
        to baseline: String,
        send: (_ unit: String) async throws -> CurlResponse
    ) async throws -> Double {
        func cost(of unit: String) async throws -> Double {
            let start = try cpuTicks()
            var count = 0
            // The kernel counts CPU time in 10 ms ticks, so a usable measurement needs a few dozen.
            while try cpuTicks() - start < 30 {
                _ = try await send(unit)
                count += 1
            }
            return Double(try cpuTicks() - start) / Double(count)
        }
        return try await cost(of: hostile) / cost(of: baseline)
    }

    /// The sum of `utime` and `stime`; see `proc_pid_stat(5)`.
    private func cpuTicks() throws -> Int {
        let processID = try #require(process).processID
        let fields = try readFile("/proc/\(processID)/stat").split(separator: " ")
        return fields[13...14].compactMap { Int($0) }.reduce(0, +)
    }
}
