import Basics
package import KeeperCore
package import WeChatSimulator

extension Cluster {
    /// What a cluster consists of; the nodes' timings default to those of production.
    package struct Plan: Sendable {
        /// From 1 to 9; they are called a, b, c and so on.
        package var nodes = 3
        /// A classic app adds six seconds to the start.
        package var apps = [App("wxstable")]
        /// More entries for `clients:`, each like `{ id: shop, key: { value: … }, apps: all, can: [read] }`.
        package var clients: [String] = []
        /// More top-level YAML, such as `alarms: { … }`.
        package var settings = ""
        package var balancers: [Balancer] = []
        /// Stretches the balancers' and readers' timeouts for a busy machine; a frozen node then holds reads up.
        package var isPatient = true
        package var hasSentinel = false
        /// TLS to the balancers, the nodes, WeChat and, without Sentinel, Redis.
        package var hasTLS = false
        /// Puts relays between each node and Redis, WeChat and the other nodes; not for Sentinel.
        package var hasRelays = false
        /// The simulated WeChat's token lifetime, overlap and response time.
        package var lifetime = Duration.seconds(7200), overlap = Duration.seconds(300), latency = Duration.zero
        /// `wechat.watch`.
        package var watch = Duration.seconds(60)
        package var redisSettings: [String] = []
        /// More arguments for `wxkeeper serve`.
        package var arguments: [String] = []
        /// The balancer's port; nodes follow it, WeChat is at +10 and Redis at +20; nil picks free ports.
        package var firstPort: UInt16?
        /// Whether `/operate` passes the balancers.
        package var admitsOperators = false
        /// If false, the caller starts the nodes, perhaps after changing their files.
        package var startsNodes = true
        /// The key of the client `lab`, which can read, refresh, observe and operate.
        package let key = Crypto.randomBytes(20).hex
        /// The key of the client `caller`, which can use the gateway.
        package let callerKey = Crypto.randomBytes(20).hex
        package let clusterSecret = Crypto.randomBytes(20).hex

        package init(_ change: (inout Plan) -> Void = { _ in }) { change(&self) }
    }

    /// An app that both the nodes and the simulated WeChat know.
    package struct App: Sendable {
        package var simulated: SimulatedApp
        /// Its entry in `apps:`.
        package let yaml: String

        /// - Parameter settings: more YAML fields, such as `tickets: [jsapi], publish: [seed]`.
        package init(
            _ id: String,
            _ line: CredentialLine = .stable,
            corporation: String = "wwcorporation",
            secret: String = Crypto.randomBytes(16).hex,
            settings: String = ""
        ) {
            simulated = SimulatedApp(id: id, secret: secret, corporation: line == .wecom ? corporation : nil)
            let kind =
                line == .wecom
                ? "kind: wecom, corpid: \(corporation)" : "api: \(line == .classic ? "classic" : "stable")"
            yaml = "{ appid: \(id), \(kind), secret: { value: \"\(secret)\" }, \(settings) }"
        }

        package var id: String { simulated.id }
        package var secret: String { simulated.secret }
    }
}

extension Cluster.Plan {
    /// A node's configuration file.
    func yaml(node: String, port: Int, advertise: String, redis: String, wechat: String, tls: Certificate?) -> String {
        func ifTLS(_ line: (Certificate) -> String) -> String { tls.map(line) ?? "" }
        return """
            cluster:
              name: lab
              redis: \(redis)
              secret: { value: "\(clusterSecret)" }
              lease: { ttl: 3s }
              \(hasSentinel ? "" : ifTLS { "redis-tls: { ca: \($0.path) }" })
            node:
              id: \(node)
              listen: 127.0.0.1:\(port)
              advertise: \(advertise)
              drain: \(balancers.isEmpty ? 0 : 3)s
              trusted-proxies: [127.0.0.1]
              \(ifTLS { "tls: { certificate: \($0.path), key: \($0.keyPath) }" })
              \(ifTLS { "peers-ca: \($0.path)" })
            wechat:
              base-url: \(wechat)
              timeout: 3s
              overlap: \(overlap.text)
              watch: \(watch.text)
              \(ifTLS { "ca: \($0.path)" })
            apps:
            \(apps.map { "  - \($0.yaml)" }.joined(separator: "\n"))
            clients:
              - { id: lab, key: { value: "\(key)" }, apps: all, can: [read, refresh, login, observe, operate],
                  limits: { reports: 1000/s } }
              - { id: caller, key: { value: "\(callerKey)" }, apps: all, can: [call, login] }
            \(clients.map { "  - \($0)" }.joined(separator: "\n"))
            \(settings)

            """
    }

    func port(at offset: Int, in sandbox: Sandbox) throws -> Int {
        try sandbox.port(firstPort.map { $0 + UInt16(offset) } ?? 0)
    }
}
