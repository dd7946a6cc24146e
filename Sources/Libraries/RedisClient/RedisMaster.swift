package import Certificates
import Threads

/// Tracks a Redis master across failovers, resharding and DNS changes.
///
/// This is the library's entry point. Connections are opened lazily.
package struct RedisMaster: Sendable {
    private static let sentinelPollPeriod = Duration.milliseconds(250)

    /// The link that decides which server we talk to.
    package let mainLink: RedisLink
    package let route: RedisRoute
    /// A key that is never written.
    package let probeKey: String

    private let connector: RedisConnector
    private let sentinels: Sentinels?
    private let slotLocator: SlotLocator?

    /// - Parameters:
    ///   - route: How to find the server.
    ///   - probeKey: An unused key. Side links delete it to find out whether they have reached a replica. In a Redis
    ///     Cluster, it also selects the slot.
    ///   - lookup: Resolves host names.
    ///   - onOutOfMemory: Called whenever the server rejects a command on any link with `OOM`.
    package init(
        route: RedisRoute,
        probeKey: String,
        lookup: @escaping RedisConnector.Lookup = RedisConnector.systemLookup,
        onOutOfMemory: @escaping @Sendable () -> Void = {}
    ) {
        self.route = route
        self.probeKey = probeKey
        connector = RedisConnector(tls: route.tls, lookup: lookup, onOutOfMemory: onOutOfMemory)

        switch route {
        case .address(let server):
            sentinels = nil
            slotLocator = nil
            mainLink = RedisLink(to: .server(server), connector: connector)
        case .sentinel(let name, let endpoints, let server):
            let sentinels = Sentinels(endpoints, masterName: name, server: server, connector: connector)
            self.sentinels = sentinels
            slotLocator = nil
            mainLink = RedisLink(to: .master(of: sentinels), connector: connector)
        case .cluster(let seeds):
            let locator = SlotLocator(seeds: seeds, probeKey: probeKey, connector: connector)
            sentinels = nil
            slotLocator = locator
            mainLink = RedisLink(to: .slotMaster(locator), connector: connector)
        }
    }

    /// Creates another link to the same server as `mainLink`, for slow or blocking commands.
    ///
    /// The link reconnects after errors such as `READONLY`, or if it detects a replica, so request its connection
    /// before each command rather than caching it. The caller must close the link.
    package func makeSideLink() -> RedisLink {
        RedisLink(to: .sameServer(as: mainLink, probeKey: probeKey), connector: connector)
    }

    /// Uses these certificates for new connections to the server and to every sentinel.
    ///
    /// This does not enable TLS on a plain TCP route.
    package func renewTLS(_ settings: TLSClientSettings) throws {
        try connector.renewTLS(settings)
    }

    /// Retires the main connection whenever the master moves, until the task is cancelled.
    ///
    /// A former master may keep responding, so we cannot rely on errors to detect a failover.
    ///
    /// - Parameters:
    ///   - lookupPeriod: How often the server's host name is resolved again, or a cluster's servers are listed again.
    ///   - onFailover: Called when the sentinels report a master other than the one we are connected to.
    package func follow(lookupPeriod: Duration, onFailover: @escaping @Sendable () -> Void) async {
        if let slotLocator {
            // A cluster does report failovers with errors, so we only need to keep its list of servers up to date.
            while await Task.pause(for: lookupPeriod) {
                _ = try? await slotLocator.master()
            }
            return
        }

        await withDiscardingTaskGroup { group in
            group.addTask(executorPreference: RedisActor.thread) { await followHostName(every: lookupPeriod) }
            group.addTask(executorPreference: RedisActor.thread) { await followSentinels(onFailover: onFailover) }
        }
    }

    /// Permanently closes the main link and the connections to the sentinels.
    @RedisActor package func close() {
        mainLink.close()
        sentinels?.close()
    }

    @RedisActor private func followSentinels(onFailover: @Sendable () -> Void) async {
        guard let sentinels else { return }

        while await Task.pause(for: Self.sentinelPollPeriod) {
            guard let master = try? await sentinels.master() else { continue }
            guard let connection = mainLink.current, connection.isUsable else { continue }

            if connection.endpoint.address != master.address {
                connection.retire()
                onFailover()
            }
        }
    }

    /// Retires the connection once the host name no longer resolves to its address.
    ///
    /// Failed lookups are ignored.
    @RedisActor private func followHostName(every period: Duration) async {
        while await Task.pause(for: period) {
            guard let connection = mainLink.current, connection.endpoint.hasHostName else { continue }
            guard let addresses = try? await connector.lookup(connection.endpoint.host) else { continue }

            if !addresses.contains(connection.ipAddress) {
                connection.retire()
            }
        }
    }
}
