import Synchronization
package import WeChatSimulator

/// Real `wxkeeper` processes on this machine, with their own Redis, load balancers and simulated WeChat.
package struct Cluster: Sendable {
    package let plan: Plan
    package let sandbox: Sandbox
    package let wechat: SimulatorServer
    /// What every server presents and every client trusts, if the plan has TLS.
    package let certificate: Certificate?
    /// With Sentinel, the first master.
    package let redis: RedisServer
    package let sentinel: SentinelSet?
    package private(set) var nodes: [Node] = []
    /// The balancers, in the plan's order.
    package private(set) var fronts: [Endpoint] = []

    /// Runs `body` once every node serves every token, then kills everything.
    package static func with<Value>(
        _ plan: Plan = Plan(),
        _ body: (Cluster) async throws -> Value
    ) async throws -> Value {
        try await Sandbox.with { sandbox in
            let certificate = plan.hasTLS ? try await Certificate.make(in: sandbox) : nil
            return try await SimulatorServer.run(
                apps: plan.apps.map(\.simulated),
                lifetime: plan.lifetime,
                overlap: plan.overlap,
                port: plan.port(at: 10, in: sandbox),
                latency: plan.latency,
                tls: certificate.map { ($0.path, $0.keyPath) }
            ) { wechat in
                let cluster = try await Cluster(plan, in: sandbox, wechat: wechat, certificate: certificate)
                if plan.startsNodes { try await cluster.mend() }
                for (balancer, front) in zip(plan.balancers, cluster.fronts) {
                    try await balancer.start(on: front, for: cluster)
                }
                return try await body(cluster)
            }
        }
    }

    /// The first balancer, or else the first node.
    package var front: Endpoint { fronts.first ?? nodes[0].http }

    /// How many tokens WeChat has issued so far.
    package var issued: Int { wechat.calls.count { $0.result == .issued } }

    /// Waits until a node other than `old` says that it leads, asking every 10 ms.
    @discardableResult
    package func leader(after old: Node? = nil) async throws -> Node {
        var leader = nodes[0]
        try await eventually("a node leads", every: .milliseconds(10)) {
            for node in nodes where node !== old {
                leader = node
                if await node.isLeader { return true }
            }
            return false
        }
        return leader
    }

    /// Waits until no node says that it leads.
    package func awaitNoLeader() async throws {
        for node in nodes {
            try await eventually("the lease runs out", every: .milliseconds(100)) { await !node.isLeader }
        }
    }

    /// Waits until every running node serves the app's newest token, alive and other than `old`, and returns it.
    @discardableResult
    package func token(of app: String, after old: String? = nil) async throws -> String {
        var newest = ""
        try await eventually("all nodes serve the newest token of \(app)", every: .milliseconds(50)) {
            newest = wechat.token(of: app) ?? ""
            guard newest != old, wechat.isAlive(newest) else { return false }
            return await nodes.filter(\.isRunning).concurrentMap { await $0.http.token(of: app) }.allSatisfy {
                $0 == newest
            }
        }
        return newest
    }

    /// Has WeChat revoke the app's token, and reports it until it is replaced everywhere; returns the new one.
    @discardableResult
    package func replaceToken(of app: String) async throws -> String {
        let old = wechat.token(of: app)
        wechat.revoke(app)
        try await eventually("the token of \(app) is replaced", every: .milliseconds(200)) {
            try await leader().http.report(old, of: app)
            return wechat.token(of: app) != old
        }
        return try await token(of: app, after: old)
    }

    /// Has WeChat revoke a stable or WeCom token, and reports it at every running node; returns the new one.
    ///
    /// Without Redis, a node that gets no report learns of the new token only at its next watch.
    @discardableResult
    package func replaceTokenWithoutRedis(of app: String) async throws -> String {
        let old = wechat.token(of: app)
        wechat.revoke(app)
        try await nodes.filter(\.isRunning).concurrentMap { node in
            try await eventually("node \(node.name) replaces the token of \(app)", every: .milliseconds(200)) {
                try await wechat.isAlive(node.http.report(old, of: app)["access_token"] ?? "")
            }
        }
        return try await token(of: app, after: old)
    }

    /// Heals all relays, wakes or starts all nodes, and waits until they are ready and serve every token.
    package func mend() async throws {
        for node in nodes {
            for relay in node.relays.values { relay.heal() }
            node.send(.resume)
            if !node.isRunning { try await node.start() }
        }
        for app in plan.apps { try await token(of: app.id) }
        for node in nodes { try await eventually("node \(node.name) is ready") { await node.http.isOK("/readyz") } }
    }

    /// The full name of a Redis key such as `lease` or `tok:APPID`.
    package func redisKey(_ name: String) -> String { "wxkeeper:{lab}:\(name)" }

    private init(_ plan: Plan, in sandbox: Sandbox, wechat: SimulatorServer, certificate: Certificate?) async throws {
        (self.plan, self.sandbox, self.wechat, self.certificate) = (plan, sandbox, wechat, certificate)
        let redisPort = try plan.port(at: 20, in: sandbox)
        sentinel = plan.hasSentinel ? try await SentinelSet(replicas: 2, in: sandbox) : nil
        if let sentinel {
            redis = sentinel.servers[0]
        } else if let certificate {
            let tls = [
                "tls-port \(redisPort)", "tls-cert-file \(certificate.path)", "tls-key-file \(certificate.keyPath)",
                "tls-auth-clients no",
            ]
            redis = try await RedisServer(settings: plan.redisSettings + tls, in: sandbox)
        } else {
            redis = try await RedisServer(settings: plan.redisSettings, port: redisPort, in: sandbox)
        }

        func endpoint(at offset: Int) throws -> Endpoint {
            Endpoint(port: try plan.port(at: offset, in: sandbox), key: plan.key, caFile: certificate?.path)
        }
        fronts = try plan.balancers.map { _ in try endpoint(at: 0) }
        for name in "abcdefghi".prefix(plan.nodes).map(String.init) {
            let http = try endpoint(at: nodes.count + 1)
            var relays: [Node.Link: Relay] = [:]
            func url(_ scheme: String, _ port: Int, over link: Node.Link) async throws -> String {
                if plan.hasRelays { relays[link] = try await Relay(to: port, in: sandbox) }
                return "\(scheme)\(plan.hasTLS ? "s" : "")://127.0.0.1:\(relays[link]?.port ?? port)"
            }
            let redisURL = try await url("redis", redisPort, over: .redis)
            let yaml = try await plan.yaml(
                node: name,
                port: http.port,
                advertise: url("http", http.port, over: .peers),
                redis: sentinel?.url ?? redisURL,
                wechat: url("http", wechat.port, over: .wechat),
                tls: certificate
            )
            try sandbox.write(yaml, to: "\(name).yaml")
            nodes.append(Node(name: name, http: http, relays: relays, arguments: plan.arguments, sandbox: sandbox))
        }
    }
}

extension Cluster {
    /// One node, across its restarts.
    package final class Node: Sendable {
        /// `peers` is the way from the other nodes to this one.
        package enum Link: Sendable { case redis, wechat, peers }

        package let name: String
        package let http: Endpoint
        /// Empty unless the plan has relays.
        package let relays: [Link: Relay]
        private let arguments: [String]
        private let sandbox: Sandbox
        private let processes = Mutex<[Child]>([])

        fileprivate init(name: String, http: Endpoint, relays: [Link: Relay], arguments: [String], sandbox: Sandbox) {
            (self.name, self.http, self.relays, self.arguments, self.sandbox) = (name, http, relays, arguments, sandbox)
        }

        /// The path of its configuration.
        package var file: String { "\(sandbox.path)/\(name).yaml" }
        /// The latest process.
        package var process: Child? { processes.withLock(\.last) }
        /// What all its processes have logged.
        package var log: String { processes.withLock(\.self).map(\.output).joined() }
        package var isRunning: Bool { process.map { $0.ending == nil } ?? false }
        package var isLeader: Bool { get async { await http.isOK("/leader") } }

        /// Starts a process and waits until it listens.
        package func start(_ program: String = "wxkeeper", environment: [String: String] = [:]) async throws {
            let child = try await sandbox.start(
                program,
                ["serve", "--config", file] + arguments,
                environment: environment
            )
            processes.withLock { $0.append(child) }
            try await child.waitUntil("node \(name) listens") { await http.isOK("/livez") }
        }

        package func send(_ signal: Child.Signal) { process?.send(signal) }

        /// Sends SIGTERM and waits; throws unless the exit status is 0.
        package func stop() async throws {
            send(.terminate)
            if let ending = try await process?.ended(), ending != .exited(0) {
                throw LabError("node \(name) \(ending) after SIGTERM:\n\(log.suffix(2000))")
            }
        }

        /// Sends SIGKILL and waits; without ``release()`` it is as if the machine were lost.
        package func kill() async { await process?.kill() }

        /// Runs `wxkeeper release`, as systemd does after the process has ended.
        package func release() async throws {
            try await Finished(running: "wxkeeper", ["release", "--config", file]).checked()
        }

        /// Edits the configuration, for the next start or SIGHUP; throws if it does not contain `old`.
        package func configure(replacing old: String, with new: String) throws {
            let yaml = try readFile(file)
            guard yaml.contains(old) else { throw LabError("\(file) does not contain \(old)") }
            try sandbox.write(yaml.replacing(old, with: new), to: "\(name).yaml")
        }
    }
}

extension SimulatorServer {
    /// Whether a fault has struck a call.
    package var hasStruck: Bool { calls.contains { $0.fault != nil } }
}

extension Sequence where Element: Sendable {
    /// Transforms up to `limit` elements at once, and keeps their order.
    @discardableResult
    package func concurrentMap<Value: Sendable>(
        limit: Int = .max,
        _ transform: @escaping @Sendable (Element) async throws -> Value
    ) async rethrows -> [Value] {
        try await withThrowingTaskGroup(of: (index: Int, value: Value).self) { group in
            var results: [(index: Int, value: Value)] = []
            for (index, element) in enumerated() {
                if index >= limit, let result = try await group.next() { results.append(result) }
                group.addTask { (index, try await transform(element)) }
            }
            for try await result in group { results.append(result) }
            return results.sorted { $0.index < $1.index }.map(\.value)
        }
    }
}
