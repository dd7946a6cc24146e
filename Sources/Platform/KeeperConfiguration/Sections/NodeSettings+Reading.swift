import Basics
import Certificates
import FoundationEssentials
import KeeperCore
import RedisClient

extension NodeSettings {
    private static let hostName = ProcessInfo.processInfo.hostName
    private static let defaultInboxSize = 256 << 20

    /// Reads the `node` section.
    ///
    /// `cluster` is nil for a single node.
    init(_ section: ConfigNode, cluster: ClusterSettings?) {
        let listenValue = section.key("listen", or: "WXKEEPER_LISTEN")
        let publicValue = section.key("public", or: "WXKEEPER_PUBLIC")
        let authorities = section.key("peers-ca").certificateFile()
        let defaultDrain: Duration = cluster == nil ? .zero : .seconds(6)

        id = Self.id(in: section)
        listen = listenValue.read(.listenAddress) { HostPort($0) } ?? Self.defaultListen
        advertise = Self.advertise(in: section, listen: listen, cluster: cluster)
        drain = section.key("drain").duration(in: .zero ... .seconds(300)) ?? defaultDrain
        tls = section.key("tls").serverTLS(privateAuthorities: authorities?.certificates ?? [])
        publicAddress = publicValue.read(.listenAddress) { HostPort($0) }
        publicTLS = section.key("public-tls").serverTLS(privateAuthorities: [])
        peersCA = authorities?.path
        trustedProxies = section.key("trusted-proxies").networks()
        subscriberNetworks = SubscriberNetworks(section.key("subscriber-networks", or: "WXKEEPER_SUBSCRIBER_NETWORKS"))
        inboxSize = section.key("inbox-size").size(megabytes: 1...65_536) ?? Self.defaultInboxSize
        state = Self.state(in: section, isEssential: cluster == nil)

        if !publicValue.hasValue {
            section.key("public-tls").forbid(requiring: "node.public")
        }
        if publicAddress?.port == listen.port {
            publicValue.reject(found: .duplicate(of: "node.listen"), allowed: .separatePort)
        }

        let host = advertise.address.host
        if cluster != nil, let certificate = tls?.chain.first, !certificate.isValid(forHost: host) {
            section.key("tls").key("certificate").warn(.certificateLacksHost(host))
        }

        let acceptsPlaintext = section.key("plaintext", or: "WXKEEPER_PLAINTEXT").flag() ?? false
        let exposesPlaintext = tls == nil && !listen.isLoopback
        if exposesPlaintext && !acceptsPlaintext {
            listenValue.warn(.plaintextListener)
        }
    }

    /// Reads `node.id`, which is optional if the host name is a valid name.
    static func id(in section: ConfigNode) -> NodeName {
        let value = section.key("id", or: "WXKEEPER_NODE_ID").required(if: !hostName.isName())
        return NodeName(value.name() ?? hostName)
    }

    private static func advertise(in section: ConfigNode, listen: HostPort, cluster: ClusterSettings?) -> HTTPURL {
        let isTLS = section.key("tls").hasValue
        let scheme = isTLS ? "https" : "http"

        // An address such as 0.0.0.0 does not tell the other nodes where to find this one.
        let isRequired = cluster != nil && !listen.isConcrete
        let value = section.key("advertise", or: "WXKEEPER_ADVERTISE").required(if: isRequired)
        let configured = value.baseURL(.advertisedURL(scheme: scheme)) { url in
            let hasPath = url.path.utf8.count > 1
            return url.address.isConcrete && !hasPath
        }
        let url = configured ?? HTTPURL(isTLS: isTLS, address: listen)

        if url.isTLS != isTLS {
            value.warn(.advertisesOtherScheme(than: scheme))
        }
        // If Redis is on another machine, the other nodes probably are too.
        if let cluster, !cluster.redis.isOnThisMachine, url.address.isLoopback {
            value.warn(.advertisesLoopback(url: url.text))
        }
        return url
    }

    static func stateKey(in section: ConfigNode) -> ConfigNode {
        section.key("state", or: "WXKEEPER_STATE")
    }

    /// Reads `node.state`.
    ///
    /// The directory must be writable only if `isEssential` is true. A cluster node can serve tokens without it.
    static func state(in section: ConfigNode, isEssential: Bool) -> String {
        let value = stateKey(in: section)
        let chosen = value.read(.writableDirectory, value.reader.resolve)
        if isEssential, let chosen, !DirectoryPath.isWritable(chosen) {
            value.reject(allowed: .writableDirectory)
        }
        let directory = chosen ?? defaultState(value.reader.environment)
        if let exposed = DirectoryPath.firstWorldWritable(atOrAbove: directory) {
            value.warn(.worldWritable(directory: exposed))
        }
        return directory
    }
}

extension RedisRoute {
    fileprivate var isOnThisMachine: Bool {
        endpoints.allSatisfy { HostPort(host: $0.host, port: $0.port).isLoopback }
    }
}
