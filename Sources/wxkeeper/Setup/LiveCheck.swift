import Basics
import CallLog
import Callbacks
import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import RedisClient
import Storage
import WeChatAPI

/// Tests Redis and WeChat, without affecting a node that is already running.
struct LiveCheck {
    private static let maxApps = 100
    /// See "Latency" in `docs/reference/redis.md`.
    private static let advisedRoundTrip = Duration.milliseconds(100)

    let configuration: Configuration

    /// Runs all checks, prints one line for each, and returns the failures.
    func run() async -> [CommandError] {
        var failures: [CommandError] = []
        if let cluster = configuration.cluster {
            warnIfAdvertisingNonLocalHost()
            if let failure = await report("Redis", { try await checkRedis(cluster) }) {
                failures.append(failure)
            }
        }

        return await failures + checkApps()
    }

    /// Runs a check, prints its result, and returns the error if it failed.
    private func report(_ subject: String, _ check: () async throws -> Localized) async -> CommandError? {
        do {
            let success = try await check()
            try Terminal.print("✓ \(subject): \(success.translated)")
            return nil
        } catch {
            let failure = CommandError(describing: error) ?? CommandError(.failed, translated: "\(error)")
            Terminal.error("✗ \(subject): \(failure.message)")
            return failure
        }
    }

    // MARK: The node

    private func warnIfAdvertisingNonLocalHost() {
        let host = configuration.node.advertise.address.host

        // `StartCheck` has already tested the listen address.
        guard host != configuration.node.listen.host else { return }

        let isOwnAddress = HostPort(host: host, port: 0).bindErrno() == nil
        if !isOwnAddress {
            Terminal.warn(CheckPhrase.advertisesNonLocalHost(host).translated)
        }
    }

    // MARK: Redis

    private func checkRedis(_ cluster: ClusterSettings) async throws -> Localized {
        let redis = try await inspectRedis(cluster)
        for warning in redis.warnings {
            Terminal.warn(warning.sentence(in: .user))
        }
        let hasClassicApps = configuration.apps.contains { $0.tokenType == .classic }
        try checkRoundTrip(redis.roundTrip, waitsForReplica: hasClassicApps && cluster.redis.discoversMaster)
        if hasClassicApps, !redis.canRotateTokens {
            throw StoreError.rejected(.redis(.notReplicated))
        }
        await checkFeatures(in: cluster)

        let conflict = CheckPhrase.otherSecret(cluster: cluster.name)
        switch redis.clusterWithDifferentSecret {
        case .running:
            throw CommandError(.configuration, conflict)
        case .stopped:
            // This may be intentional, if the old secret was lost.
            Terminal.warn(conflict.translated)
        case nil:
            break
        }
        return CheckPhrase.redisWorks(address: redis.address, version: redis.version, roundTrip: redis.roundTrip)
    }

    /// Throws if a node would time out, and warns if it has little time to spare.
    private func checkRoundTrip(_ roundTrip: Duration, waitsForReplica: Bool) throws {
        let timeout = configuration.schedule.commandTimeout
        // An announcement and its `WAIT` share one timeout.
        let limit = waitsForReplica ? timeout / 2 : timeout
        let advice = CheckPhrase.shortenRoundTrip(to: Self.advisedRoundTrip)

        if roundTrip >= limit {
            throw CommandError(.unreachable, CheckPhrase.redisTooSlow(roundTrip, limit: limit).followed(by: advice))
        }
        if roundTrip > Self.advisedRoundTrip {
            Terminal.warn(CheckPhrase.redisSlow(roundTrip).followed(by: advice).translated)
        }
    }

    private func inspectRedis(_ cluster: ClusterSettings) async throws -> RedisInspection {
        let hasMirrors = configuration.apps.contains { !$0.mirrors.isEmpty }
        do {
            return try await RedisInspection(cluster, hasMirrors: hasMirrors)
        } catch let failure {
            guard failure.error.isClosedOrTimedOut else { throw failure }
            // This advice is for a new setup. It would mislead in a running node's alarm about an outage.
            let text = failure.error.message.fullText.followed(by: CheckPhrase.checkFirewallAndScheme)
            throw CommandError(.unreachable, text)
        }
    }

    /// Checks the call log and event queue.
    ///
    /// Failures are only warnings, because a node can run without either.
    private func checkFeatures(in cluster: ClusterSettings) async {
        let store = RedisStore.silent(for: cluster)
        do throws(StoreError) {
            try await RedisTrafficStore.check(in: store.session)
        } catch {
            Terminal.warn(Message.callLogFailing(on: nil, because: error).sentence(in: .user))
        }
        if configuration.apps.contains(where: { $0.callback?.subscribers.isEmpty == false }) {
            do throws(StoreError) {
                try await SharedQueue.check(in: store.session)
            } catch {
                Terminal.warn(Message.inboxUnavailable(because: error).sentence(in: .user))
            }
        }
        await store.close()
    }

    // MARK: WeChat

    private func checkApps() async -> [CommandError] {
        let weChat = WeChatAPI(WeChatRoute(configuration))
        var failures: [CommandError] = []
        var uncheckedCount = configuration.apps.count

        // Skip the remaining apps on an unreachable server, rather than waiting for each to time out.
        var unreachableServers: Set<WeChatRoute.Destination> = []

        for app in configuration.apps.prefix(Self.maxApps) {
            let server = WeChatRoute.Destination(of: app)
            guard !unreachableServers.contains(server) else { continue }

            uncheckedCount -= 1
            let failure = await report(app.label) { try await checkSecret(of: app, at: weChat) }
            guard let failure else { continue }

            failures.append(failure)
            if failure.status == .unreachable {
                unreachableServers.insert(server)
            }
        }

        if uncheckedCount > 0 {
            Terminal.warn(CheckPhrase.appsNotChecked(count: uncheckedCount).translated)
        }
        return failures
    }

    /// Verifies an app's secret with WeChat.
    ///
    /// The success message cannot include our public IP address, because WeChat only reports that in errors.
    private func checkSecret(of app: App, at weChat: WeChatAPI) async throws -> Localized {
        let timeout = configuration.schedule.callTimeout
        switch await weChat.verifySecret(of: app, before: .now + timeout) {
        case .noObjection:
            return CheckPhrase.needsNoToken
        case .unverifiable:
            return CheckPhrase.secretUnverifiable
        case .rejected(let failure), .inconclusive(let failure):
            throw failure
        case .accepted(let token):
            // WeCom checks our address only when a token is used.
            if app.tokenType == .wecom {
                let probe = await weChat.probe(app, token, before: .now + timeout)
                if case .inconclusive(let failure) = probe { throw failure }
            }
            return CheckPhrase.secretAccepted
        }
    }
}

extension StoreError {
    /// Whether a server, sentinel or proxy closed the connection or did not respond.
    fileprivate var isClosedOrTimedOut: Bool {
        switch self {
        case .timedOut, .unreachable(.noResponse), .unreachable(.closed):
            true
        case .unreachable(.server(_, let cause)), .unreachable(.noSentinel(let cause)),
            .unreachable(.noClusterServer(let cause)):
            cause.isClosedOrTimedOut
        default:
            false
        }
    }
}
