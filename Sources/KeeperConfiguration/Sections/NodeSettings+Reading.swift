import Basics
import Certificates
import FoundationEssentials
import KeeperCore
import KeeperMessages
import RedisClient

extension NodeSettings {
    private static let hostName = ProcessInfo.processInfo.hostName
    private static let defaultListen = HostPort(host: "127.0.0.1", port: 2130)

    /// Reads `node`; `cluster` is nil for a single node.
    init(_ section: Value, cluster: ClusterSettings?) {
        let listenValue = section["listen", or: "WXKEEPER_LISTEN"]
        let authorities = section["peers-ca"].certificateFile()
        let defaultDrain: Duration = cluster == nil ? .zero : .seconds(6)

        id = Self.id(in: section)
        listen = listenValue.read(.listenAddress) { HostPort($0) } ?? Self.defaultListen
        advertise = Self.advertise(in: section, listen: listen, cluster: cluster)
        drain = section["drain"].duration(in: .zero ... .seconds(300)) ?? defaultDrain
        tls = section["tls"].serverTLS(privateAuthorities: authorities?.certificates ?? [])
        peersCA = authorities?.path
        trustedProxies = section["trusted-proxies"].networks()
        state = Self.state(section["state", or: "WXKEEPER_STATE"], isUsed: cluster == nil)

        let acceptsPlaintext = section["plaintext", or: "WXKEEPER_PLAINTEXT"].flag() ?? false
        let exposesPlaintext = tls == nil && !listen.isLoopback
        if exposesPlaintext && !acceptsPlaintext {
            listenValue.warn(.plaintextListener)
        }
    }

    /// Reads `node.id`, which may be left out if the host name will do as a name.
    static func id(in section: Value) -> NodeName {
        let value = section["id", or: "WXKEEPER_NODE_ID"].required(if: !hostName.isName())
        return NodeName(value.name() ?? hostName)
    }

    private static func advertise(in section: Value, listen: HostPort, cluster: ClusterSettings?) -> String {
        let scheme = section["tls"].isGiven ? "https" : "http"

        // An address such as 0.0.0.0 does not tell the other nodes where to find this one.
        let isRequired = cluster != nil && !listen.isConcrete
        let value = section["advertise", or: "WXKEEPER_ADVERTISE"].required(if: isRequired)
        let configured = value.baseURL(.advertisedURL(scheme: scheme)) { url in
            let hasPath = url.path.utf8.count > 1
            return url.address.isConcrete && !hasPath
        }
        let url = configured ?? "\(scheme)://\(listen)"

        if !url.hasPrefix("\(scheme):") {
            value.warn(.advertisesOtherScheme(than: scheme))
        }
        // If Redis is on another machine, the other nodes probably are too.
        if let cluster, !cluster.redis.isOnThisMachine, HTTPURL.isLoopback(url) {
            value.warn(.advertisesLoopback(url: url))
        }
        return url
    }

    /// Reads `node.state`; the folder is checked only if it `isUsed`, which it is not in a cluster.
    private static func state(_ value: Value, isUsed: Bool) -> String {
        guard let folder = value.read(.writableFolder, value.reader.resolve) else {
            return defaultState(value.reader.environment)
        }
        guard isUsed else { return folder }

        if !Folder.isWritable(folder) {
            value.reject(allowed: .writableFolder)
        } else if let user = value.reader.serviceUser, user.isDenied(writingIn: folder) {
            value.reject(.userCannotWrite(user: user.name))
        }
        return folder
    }
}

extension RedisRoute {
    fileprivate var isOnThisMachine: Bool {
        endpoints.allSatisfy { HostPort(host: $0.host, port: $0.port).isLoopback }
    }
}
