import Basics

/// One server's view of a Redis Cluster, parsed from `CLUSTER SLOTS`.
struct SlotMap {
    struct Server: Hashable {
        /// The server's node ID, or nil for a seed, of which we only know the address.
        var id: String?
        /// A name or an IP address, without brackets.
        var host: String
        var port: Int
        /// The value of `cluster-announce-hostname`, if `host` is something else.
        var hostName: String?
    }

    /// The master of our slot, or nil if it has none or its address is unusable.
    private(set) var master: Server?
    /// All masters and replicas, starting with those of our slot.
    private(set) var servers: [Server] = []

    /// Parses a list of slot ranges, each of the form `[first, last, master, replica...]`.
    ///
    /// `sourceHost` is the host that sent the reply.
    init(_ reply: RedisReply, slot: HashSlot, sourceHost: String) {
        for range in reply.elements {
            guard let first = range[0].integer, let last = range[1].integer else { continue }
            let shard = range.elements.dropFirst(2).compactMap { Self.server(in: $0, sourceHost: sourceHost) }

            if master == nil, first <= slot.number, slot.number <= last {
                master = Self.server(in: range[2], sourceHost: sourceHost)
                servers = shard + servers
            } else {
                servers += shard
            }
        }
        servers = servers.withoutDuplicates
    }

    /// Parses `[endpoint, port, id, metadata]`.
    ///
    /// The metadata was added in Redis 7.0.
    private static func server(in fields: RedisReply, sourceHost: String) -> Server? {
        let metadata = fields[3]
        let host =
            switch fields[0].text {
            // The server does not know how clients reach it, for example because it is behind NAT.
            case "": sourceHost
            // The cluster prefers host names, but this server has none.
            case "?": metadata[field: "ip"].text
            default: fields[0].text
            }
        guard host.isPlainWord, let port = fields[1].integer, (1...65_535).contains(port) else { return nil }

        let hostName = metadata[field: "hostname"].text
        return Server(id: fields[2].text, host: host, port: Int(port), hostName: hostName.isPlainWord ? hostName : nil)
    }
}
