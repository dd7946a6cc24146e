import Basics

/// What a ``Cluster`` consists of.
///
/// The nodes' timings default to those of production.
package struct ClusterPlan: Sendable {
    // MARK: Nodes

    /// The number of nodes, from 1 to 9, which are called a, b, c and so on.
    package var nodes = 3
    /// If this is true, the one node has no `cluster`, and keeps all on its disk.
    package var isSingleNode = false
    /// If this is false, the caller starts the nodes, perhaps after changing their files.
    package var startsNodes = true
    /// More arguments for `wxkeeper serve`.
    package var arguments: [String] = []
    /// A classic app adds six seconds to the start.
    package var apps = [LabApp("wxstable")]
    /// More entries for `clients:`, each like `{ id: shop, key: { value: … }, apps: all, can: [read] }`.
    package var clients: [String] = []
    /// The value of `wechat.watch`.
    package var watch = Duration.seconds(60)

    /// The key of the client `lab`, which can read, refresh, log in, observe and operate.
    package let key = Crypto.randomBytes(20).hex
    /// The key of the client `caller`, which can use the gateway and log in.
    package let callerKey = Crypto.randomBytes(20).hex
    /// The key of the client `admin`, which can change apps and clients.
    package let adminKey = Crypto.randomBytes(20).hex
    package let clusterSecret = Crypto.randomBytes(20).hex

    // MARK: Balancers

    package var balancers: [Balancer] = []
    /// Stretches the balancers' and readers' timeouts for a busy machine.
    ///
    /// A frozen node then holds reads up.
    package var isPatient = true

    // MARK: Redis

    package var hasSentinel = false
    /// More lines for the configuration of Redis, unless it runs under Sentinel.
    package var redisSettings: [String] = []

    // MARK: The simulated WeChat

    /// How long a token lives.
    package var lifetime = Duration.seconds(7200)
    /// How long a replaced token stays usable.
    package var overlap = Duration.seconds(300)
    /// The round-trip time.
    package var latency = Duration.zero

    // MARK: The network

    /// Uses TLS to the balancers, the nodes, WeChat and, without Sentinel, Redis.
    package var hasTLS = false
    /// Puts relays between each node and Redis, WeChat and the other nodes.
    ///
    /// Sentinel's addresses are not relayed.
    package var hasRelays = false
    /// The balancer's port.
    ///
    /// The nodes follow it, WeChat is at +10 and Redis at +20. Nil picks free ports.
    package var firstPort: UInt16?

    /// Starts from the defaults, and lets `change` adjust them.
    package init(_ change: (inout ClusterPlan) -> Void = { _ in }) {
        change(&self)
    }
}

extension ClusterPlan {
    enum Listener {
        case balancer
        case node(index: Int)
        case wechat
        case redis

        fileprivate var portOffset: Int {
            switch self {
            case .balancer: 0
            case .node(let index): 1 + index
            case .wechat: 10
            case .redis: 20
            }
        }
    }

    /// The part of a node's configuration that differs from node to node.
    struct NodeAddresses {
        let port: Int
        let advertisedURL: String
        let redisURL: String
        let wechatURL: String
    }

    var nodeNames: [String] { "abcdefghi".prefix(nodes).map(String.init) }

    func reservePort(for listener: Listener, in sandbox: Sandbox) throws -> Int {
        guard let firstPort else { return try sandbox.port() }
        return try sandbox.port(firstPort + UInt16(listener.portOffset))
    }

    /// The text of a node's configuration file.
    func configuration(ofNode name: String, at addresses: NodeAddresses, certificate: Certificate?) -> String {
        var redisTLS = ""
        var listenerTLS = ""
        var peersCA = ""
        var wechatCA = ""
        if let certificate {
            redisTLS = hasSentinel ? "" : "redis-tls: { ca: \(certificate.path) }"
            listenerTLS = "tls: { certificate: \(certificate.path), key: \(certificate.keyPath) }"
            peersCA = "peers-ca: \(certificate.path)"
            wechatCA = "ca: \(certificate.path)"
        }
        // A node that stops has to go on serving until the balancers' health checks have noticed.
        let drain = balancers.isEmpty ? "0s" : "3s"

        let cluster = """
            cluster:
              name: lab
              redis: \(addresses.redisURL)
              secret: { value: "\(clusterSecret)" }
              lease: { ttl: 3s }
              \(redisTLS)
            """
        return """
            \(isSingleNode ? "" : cluster)
            node:
              id: \(name)
              listen: 127.0.0.1:\(addresses.port)
              advertise: \(addresses.advertisedURL)
              state: state-\(name)
              drain: \(drain)
              trusted-proxies: [127.0.0.1]
              \(listenerTLS)
              \(peersCA)
            wechat:
              base-url: \(addresses.wechatURL)
              timeout: 3s
              overlap: \(overlap.text)
              watch: \(watch.text)
              \(wechatCA)
            apps:
            \(yamlList(apps.map(\.yaml)))
            clients:
              - { id: lab, key: { value: "\(key)" }, apps: all, can: [read, refresh, login, observe, operate],
                  limits: { reports: 1000/s } }
              - { id: caller, key: { value: "\(callerKey)" }, apps: all, can: [call, login] }
              - { id: admin, key: { value: "\(adminKey)" }, can: [admin] }
            \(yamlList(clients))

            """
    }

    private func yamlList(_ entries: [String]) -> String {
        entries.map { "  - \($0)" }.joined(separator: "\n")
    }
}
