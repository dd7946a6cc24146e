package import Certificates
import Threads

/// The entry point of this library: the server that a route leads to, followed through failovers and changes in DNS.
///
/// Nothing connects until a link is asked for its connection.
package struct RedisMaster: Sendable {
    private static let sentinelPollPeriod = Duration.milliseconds(250)

    /// The link that decides which server we talk to.
    package let mainLink: RedisLink

    private let connector: RedisConnector
    private let sentinels: Sentinels?
    private let probeKey: String

    /// - Parameters:
    ///   - route: How to find the server.
    ///   - probeKey: A key that nobody uses. Side links delete it to find out whether they have reached a replica.
    ///   - lookup: Resolves host names.
    ///   - onOutOfMemory: Called whenever the server rejects a command of any link with `OOM`.
    package init(
        route: RedisRoute,
        probeKey: String,
        lookup: @escaping RedisConnector.Lookup = RedisConnector.systemLookup,
        onOutOfMemory: @escaping @Sendable () -> Void = {}
    ) {
        self.probeKey = probeKey
        connector = RedisConnector(tls: route.tls, lookup: lookup, onOutOfMemory: onOutOfMemory)

        switch route {
        case .address(let server):
            sentinels = nil
            mainLink = RedisLink(to: .server(server), connector: connector)
        case .sentinel(let name, let endpoints, let server):
            let sentinels = Sentinels(endpoints, masterName: name, server: server, connector: connector)
            self.sentinels = sentinels
            mainLink = RedisLink(to: .master(of: sentinels), connector: connector)
        }
    }

    package var hasSentinels: Bool { sentinels != nil }

    /// Makes another link, for commands that block or take long, which always leads to the same server as `mainLink`.
    ///
    /// Like every link, it reconnects after errors such as `READONLY`, and it also leaves a replica that answers its
    /// reads. So ask it for its connection before each command. The caller must close it.
    package func makeSideLink() -> RedisLink {
        RedisLink(to: .sameServer(as: mainLink, probeKey: probeKey), connector: connector)
    }

    /// Uses these certificates from the next connection on, to the server and to every sentinel.
    ///
    /// A route without TLS stays without it.
    package func renewTLS(_ settings: TLSClientSettings) throws {
        try connector.renewTLS(settings)
    }

    /// Retires the main connection whenever the master has moved, until the task is cancelled.
    ///
    /// An old master may go on answering, so no error would tell us of that.
    ///
    /// - Parameters:
    ///   - lookupPeriod: How often the server's host name is looked up again.
    ///   - onFailover: Called when the sentinels name another master than the one that we are connected to.
    package func follow(lookupPeriod: Duration, onFailover: @escaping @Sendable () -> Void) async {
        await withDiscardingTaskGroup { group in
            group.addTask(executorPreference: RedisActor.thread) { await followHostName(every: lookupPeriod) }
            group.addTask(executorPreference: RedisActor.thread) { await followSentinels(onFailover: onFailover) }
        }
    }

    /// Closes the main link and the connections to the sentinels for good.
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

    /// Keeps the connection as long as the name lists its address, in whatever order, or cannot be looked up.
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
