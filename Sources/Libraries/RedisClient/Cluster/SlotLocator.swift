import Basics
import Certificates
import NIOCore
import Threads

/// Finds the master of one slot in a Redis Cluster.
///
/// Any server's view may be out of date, so a master counts only once it has confirmed the slot itself. Unlike with
/// Sentinel, there is no need to poll. A former master replies `MOVED`, or `CLUSTERDOWN` if it is cut off from the
/// other masters, and either error makes its link reconnect.
@RedisActor final class SlotLocator {
    struct Master {
        /// With TLS, the host is a name on the server's certificate, and need not resolve to `ipAddress`.
        let endpoint: RedisEndpoint
        let ipAddress: String
    }

    private enum Attempt {
        case found(Master, SlotMap)
        /// The server that we asked did not name a master.
        case noMaster(RedisError)
        /// It named a master that does not serve the slot.
        case unconfirmed(RedisError)
    }

    /// How long a server gets before we also ask the next one.
    ///
    /// This also limits the rate of new connections during an outage.
    private static let headStart = Duration.milliseconds(100)
    private static let maxLearnedServers = 16

    private let seeds: [RedisEndpoint]
    private let probeKey: String
    private let connector: RedisConnector
    /// The servers that the last master listed, so that we can find the next one even if all seeds are gone.
    private var learnedServers: [SlotMap.Server] = []

    /// - Parameters:
    ///   - seeds: At least one server. The first one's credentials are used for the whole cluster.
    ///   - probeKey: An unused key in the slot.
    nonisolated init(seeds: [RedisEndpoint], probeKey: String, connector: RedisConnector) {
        self.seeds = seeds
        self.probeKey = probeKey
        self.connector = connector
    }

    /// Asks the seeds and then the learned servers, and returns the first master that confirms the slot.
    func master() async throws(RedisError) -> Master {
        let servers = serversToAsk
        // Use unstructured tasks, because a task group would wait for an unresponsive server. Each step has a timeout,
        // so the tasks always finish.
        let (attempts, continuation) = AsyncStream.makeStream(of: Attempt.self)
        // `Task.pause` would wait for the cooperative pool.
        let timers = servers.enumerated().map { position, server in
            RedisActor.thread.loop.scheduleTask(in: TimeAmount(Self.headStart * position)) {
                RedisActor.startTask { continuation.yield(await self.ask(server)) }
            }
        }
        defer {
            for timer in timers {
                timer.cancel()
            }
        }

        var masterError: RedisError?
        var otherErrors: [RedisError] = []
        for await attempt in attempts.prefix(servers.count) {
            switch attempt {
            case .found(let master, let map):
                learnedServers = Array(map.servers.prefix(Self.maxLearnedServers))
                return master
            case .unconfirmed(let error): masterError = error
            case .noMaster(let error): otherErrors.append(error)
            }
        }

        // Report the attempt that got furthest, so that a dead seed does not hide a wrong password.
        let replyError = otherErrors.first { !$0.isConnectionFailure }
        throw masterError ?? replyError ?? .noClusterServer(cause: otherErrors.first ?? .timedOut)
    }

    private var serversToAsk: [SlotMap.Server] {
        let others = learnedServers.filter { server in
            !seeds.contains { $0.host == server.host && $0.port == server.port }
        }
        return seeds.map { SlotMap.Server(host: $0.host, port: $0.port) } + others
    }

    private func ask(_ server: SlotMap.Server) async -> Attempt {
        let master: SlotMap.Server
        do {
            master = try await self.master(accordingTo: server)
        } catch {
            return .noMaster(error)
        }

        do {
            return try await confirm(master)
        } catch {
            return .unconfirmed(error)
        }
    }

    private func master(accordingTo server: SlotMap.Server) async throws(RedisError) -> SlotMap.Server {
        let connection = try await connect(to: server)
        defer { connection.close() }
        let map = try await slotMap(on: connection, to: server)

        // A learned address may now belong to another cluster, since containers reuse addresses. Following that
        // cluster would give us two leaders.
        let isSeed = server.id == nil
        let isSameCluster = !Set(learnedServers.map(\.id)).isDisjoint(with: map.servers.map(\.id))
        guard isSeed || isSameCluster, let master = map.master else { throw .clusterDown }
        return master
    }

    private func confirm(_ master: SlotMap.Server) async throws(RedisError) -> Attempt {
        let connection = try await connect(to: master)
        defer { connection.close() }
        let map = try await slotMap(on: connection, to: master)
        guard map.master?.id == master.id else { throw .slotMoved }

        // A master that is cut off still lists itself, but rejects commands. One that is migrating the slot is still
        // its master.
        do {
            try await connection.probeIfDue(deleting: probeKey, before: .now + RedisConnection.timeout)
        } catch {
            guard error == .slotMigrating else { throw error }
        }
        return .found(Master(endpoint: connection.endpoint, ipAddress: connection.ipAddress), map)
    }

    /// `CLUSTER SLOTS` is deprecated in favour of `CLUSTER SHARDS`, but that needs Redis 7.0.
    private func slotMap(on connection: RedisConnection, to server: SlotMap.Server) async throws(RedisError) -> SlotMap
    {
        do {
            let reply = try await connection.send(["CLUSTER", "SLOTS"])
            return SlotMap(reply, slot: HashSlot(of: probeKey), sourceHost: server.host)
        } catch {
            guard error == .timedOut else { throw error }
            throw .cannotConnect(address: connection.endpoint.address, cause: .noResponse)
        }
    }

    /// Connects to a server, and authenticates.
    ///
    /// Clusters announce IP addresses by default, which certificates rarely list. So at such an address we also accept
    /// a certificate for the server's announced host name, or for the name of a seed.
    private func connect(to server: SlotMap.Server) async throws(RedisError) -> RedisConnection {
        var endpoint = seeds[0]
        endpoint.host = server.host
        endpoint.port = server.port
        endpoint.isClusterServer = true

        do {
            return try await connector.connect(to: endpoint)
        } catch {
            guard error.isWrongHost, !endpoint.hasHostName else { throw error }

            let names = [server.hostName].compactMap(\.self) + seeds.filter(\.hasHostName).map(\.host)
            for name in names.withoutDuplicates {
                endpoint.host = name
                do {
                    return try await connector.connect(to: endpoint, at: server.host)
                } catch {
                    guard error.isWrongHost else { throw error }
                }
            }
            throw error
        }
    }
}

extension RedisError {
    fileprivate var isConnectionFailure: Bool {
        guard case .cannotConnect = self else { return false }
        return true
    }

    fileprivate var isWrongHost: Bool {
        guard case .cannotConnect(_, .tls(.wrongHost)) = self else { return false }
        return true
    }
}
