import Basics
import TestSupport
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Tests when the lease moves, and how often.
///
/// `FetchTrial` covers random combinations of failures.
@Suite(.exclusive) struct TurnTests {
    // MARK: The lease moves

    @Test(arguments: CallOutcome.failures, [CredentialSpec.classic, .stable])
    func `a follower fetches what the leader cannot`(failure: CallOutcome, spec: CredentialSpec) {
        let cluster = SimulatedCluster([spec])
        cluster.leader.failingFetches[spec.id] = failure

        #expect(cluster.timeToRepair(spec.id) < 30)
        #expect(cluster.takeovers == 1)
    }

    @Test(arguments: CallOutcome.failures)
    func `a follower renews a ticket that the leader cannot, before it expires`(failure: CallOutcome) {
        let cluster = SimulatedCluster([.stable, .stableTicket])
        cluster.leader.failingFetches[.stableTicket] = failure

        var failedReads = 0
        cluster.run(for: 900, every: 1) { failedReads += cluster.running.count { !$0.serves(.stableTicket) } }
        #expect(failedReads == 0)
        #expect(cluster.takeovers == 1)
    }

    @Test(arguments: [true, false])
    func `a follower renews the token if WeCom throttles the leader's address`(hasRedis: Bool) {
        let cluster = SimulatedCluster([.wecom])
        cluster.run(for: 7180)
        cluster.leader.failingFetches[.wecom] = .weComRateLimit
        cluster.world.redis.isOffline = !hasRedis

        cluster.run(for: 25)
        #expect(cluster.serves(.wecom))
    }

    @Test(arguments: [CredentialSpec.classic, .stable])
    func `a follower repairs a token that the leader cannot write to Redis`(spec: CredentialSpec) {
        let cluster = SimulatedCluster([spec])
        cluster.leader.lostWrites = [.begin, .put]
        cluster.world.weChat.revoke(spec.id)

        // A report would bring the leader's token to the follower, which would then write it.
        #expect(cluster.time { cluster.serves(spec.id) } < 150)
        #expect(cluster.takeovers == 1)
    }

    @Test(arguments: [0.44, 0.445, 0.448, 0.46])
    func `a follower repairs the token if the leader's ticks are in time, but not its announcements`(delay: Double) {
        let cluster = SimulatedCluster()
        cluster.world.redis.replicaLag = 0.05
        cluster.leader.redisRoundTrip = delay

        #expect(cluster.timeToRepair(.classic) < 12)
        #expect(cluster.takeovers == 1)
    }

    @Test func `a follower renews a ticket that the leader cannot write to Redis, before it expires`() {
        let cluster = SimulatedCluster([.stable, .stableTicket])
        cluster.leader.lostWrites = [.put]

        var failedReads = 0
        cluster.run(for: 900, every: 1) { failedReads += cluster.running.count { !$0.serves(.stableTicket) } }
        #expect(failedReads == 0)
        #expect(cluster.takeovers == 1)
    }

    @Test func `a follower repairs the token if Redis denies WAIT to the leader`() {
        let cluster = SimulatedCluster()
        let denial = FetchFailure(.waitDenied(.redis(.noPermission)))
        cluster.leader.failingFetches[.classic] = .notSent(denial)

        #expect(cluster.timeToRepair(.classic) < 30)
    }

    @Test func `a harmless report that no node could check delays a later repair by less than a minute`() {
        let cluster = SimulatedCluster([.stable])
        for node in cluster.running {
            node.failingChecks[.stable] = Rejection(errcode: -1, .backOff).failure
            cluster.world.after(5) { node.failingChecks = [:] }
        }
        _ = cluster.reportCurrentToken(.stable)
        cluster.run(for: 15)

        cluster.leader.failingChecks[.stable] = .errorPage
        cluster.leader.failingFetches[.stable] = .unknown(.errorPage)
        #expect(cluster.timeToRepair(.stable) < 60)
    }

    @Test func `the lease moves if only the leader loses an app's own server`() {
        let cluster = SimulatedCluster([.stable])
        var app = AppSpec(id: CredentialID.stable.app, secret: Secret(""), tokenType: .stable)
        app.baseURL = "https://elsewhere"
        for node in cluster.running {
            node.deliver(.configured([app]))
        }
        cluster.run(for: 5)
        cluster.leader.weChatFailure = .timeout

        #expect(cluster.timeToRepair(.stable) < 30)
    }

    @Test func `the lease moves if all nodes have lost WeCom, and the leader loses WeChat`() {
        let cluster = SimulatedCluster([.stable, .wecom], settles: false)
        for node in cluster.running {
            node.failingFetches[.wecom] = .notSent(.timeout)
            node.failsConnectivityCheck = true
        }
        cluster.run(for: 2000)
        cluster.leader.weChatFailure = .timeout

        #expect(cluster.timeToRepair(.stable) < 30)
    }

    @Test func `a degraded node that gets the lease back hands it over again`() {
        let cluster = SimulatedCluster([.stable], schedules: [Schedule(), Schedule()])
        let degraded = cluster.leader
        let healthy = cluster.follower
        degraded.weChatFailure = .timeout
        cluster.runUntil { healthy.isLeader }
        healthy.kill()
        cluster.runUntil { degraded.isLeader }

        healthy.start()
        #expect(cluster.time { healthy.isLeader } < 10)
    }

    @Test func `a follower that recovers unnoticed gets another turn`() {
        let cluster = SimulatedCluster([.stable], settles: false)
        cluster.breakEverywhere([.stable], with: .unknown(.errorPage))
        cluster.run(for: 100)

        cluster.follower.failingFetches = [:]
        #expect(cluster.time { cluster.serves(.stable) } < 300)
    }

    @Test func `a successor that misses the offer gets another`() {
        let cluster = SimulatedCluster([.stable], schedules: [Schedule(), Schedule()])
        cluster.leader.failingFetches[.stable] = .rejected(Rejection(errcode: 40125, .stop))
        cluster.follower.frozenUntil = cluster.world.now + 4.5
        cluster.world.weChat.revoke(.stable)
        _ = cluster.reportCurrentToken(.stable, at: cluster.leader)

        #expect(cluster.time { cluster.serves(.stable) } < 10)
    }

    @Test func `with a long lease, the other nodes wait longer for the successor`() {
        let cluster = SimulatedCluster([.stable], schedules: Array(repeating: Schedule(ttl: .seconds(12)), count: 3))
        let successor = cluster.follower
        successor.frozenUntil = cluster.world.now + 1.6
        cluster.leader.deliver(.stepDown)

        cluster.run(for: 5)
        #expect(successor.isLeader)
    }

    @Test func `true reports that the leader cannot check move the lease every time`() {
        let cluster = SimulatedCluster([.classic, .stable], schedules: [Schedule(), Schedule()])
        cluster.leader.failingChecks = [.classic: .errorPage, .stable: .errorPage]
        for id in [CredentialID.classic, .stable] {
            #expect(cluster.timeToRepair(id) < 10)
            cluster.leader.deliver(.stepDown)
            cluster.run(for: 5)
        }
    }

    @Test func `the turns start over after a success, even if it returned the same token`() {
        let cluster = SimulatedCluster([.wecom], schedules: [Schedule(), Schedule()])
        let failing = cluster.leader
        let healthy = cluster.follower
        cluster.run(for: 6800)
        failing.failingFetches[.wecom] = .rejected(Rejection(errcode: 40125, .stop))
        cluster.runUntil { healthy.isLeader }
        cluster.run(for: 70)

        healthy.failingFetches = failing.failingFetches
        cluster.revokeAndReport(.wecom)
        cluster.runUntil { failing.isLeader }
        healthy.failingFetches = [:]
        #expect(cluster.time { cluster.serves(.wecom) } < 30)
    }

    // MARK: The lease comes to rest

    @Test(arguments: [CallOutcome.unknown(.timeout), .rejected(Rejection(errcode: 40125, .stop))], [1, 20])
    func `apps that no node can fetch rarely move the lease`(failure: CallOutcome, count: Int) {
        let broken = (1...count).map { CredentialSpec.token(of: "wx\($0)", $0.isMultiple(of: 2) ? .stable : .classic) }
        let cluster = SimulatedCluster([.classic, .stable] + broken, settles: false)
        cluster.breakEverywhere(broken, with: failure)
        cluster.runUntil { cluster.serves(.classic) }

        var failedReads = 0
        let read = { failedReads += [.classic, .stable].count { !cluster.serves($0) } }
        cluster.run(for: 3600, every: 1, read)
        #expect(cluster.takeovers - 1 <= 10)
        if isLongRun {
            cluster.run(for: 23 * 3600, every: 1, read)
            #expect(cluster.takeovers - 1 <= 20)
        }
        #expect(failedReads == 0)
    }

    @Test(arguments: [1, 20])
    func `the lease rarely moves if WeCom throttles every node`(count: Int) {
        let tokens = (1...count).map { CredentialSpec.token(of: "ww\($0)", .wecom) }
        let cluster = SimulatedCluster(tokens, settles: false)
        cluster.breakEverywhere(tokens, with: .weComRateLimit)

        cluster.run(for: 3600)
        #expect((3...10).contains(cluster.takeovers - 1))
        if isLongRun {
            cluster.run(for: 23 * 3600)
            #expect(cluster.takeovers - 1 <= 20)
        }
    }

    @Test(arguments: [1, 20])
    func `tickets that no node can fetch rarely move the lease`(count: Int) {
        let tokens = (1...count).map { CredentialSpec.token(of: "wx\($0)", .stable) }
        let tickets = tokens.map { $0.withTicket(.jsapi) }
        let cluster = SimulatedCluster(tokens + tickets, settles: false)
        cluster.breakEverywhere(tickets, with: .unknown(.errorPage))

        cluster.run(for: 3600)
        #expect(cluster.takeovers - 1 <= 10)
        if isLongRun {
            cluster.run(for: 23 * 3600)
            #expect(cluster.takeovers - 1 <= 20)
        }
    }

    @Test(arguments: [SimulatedRedis.Write.begin, .store])
    func `a write that fails at every node rarely moves the lease`(write: SimulatedRedis.Write) {
        let cluster = SimulatedCluster()
        for node in cluster.running {
            node.lostWrites = [write]
        }
        cluster.revokeAndReport(.classic)

        cluster.run(for: 600)
        #expect((3...9).contains(cluster.takeovers))
        #expect(cluster.rotations.count <= 3)
    }

    @Test func `slow links at every node rarely move the lease`() {
        let cluster = SimulatedCluster()
        cluster.world.redis.replicaLag = 0.01
        for node in cluster.running {
            node.redisRoundTrip = 0.3
        }
        cluster.revokeAndReport(.classic)

        cluster.run(for: 600)
        #expect((3...9).contains(cluster.takeovers))
    }

    @Test(arguments: [40001, 45009, 48001])
    func `a ticket error that every node would get does not move the lease`(errcode: Int) {
        let cluster = SimulatedCluster([.stable, .stableTicket])
        cluster.breakEverywhere([.stableTicket], with: .rejected(Rejection(errcode: errcode, .slowly)))

        cluster.run(for: 900)
        #expect(cluster.takeovers == 0)
    }

    @Test func `tickets that fail differently at each node do not keep the lease moving`() {
        let cluster = SimulatedCluster(
            [.classic, .ticket, .stable, .stableTicket],
            schedules: [Schedule(), Schedule()]
        )
        let forbidden = CallOutcome.rejected(Rejection(errcode: 48001, .stop))
        cluster.leader.failingFetches = [.ticket: .unknown(.errorPage), .stableTicket: forbidden]
        cluster.follower.failingFetches = [.ticket: forbidden, .stableTicket: .unknown(.errorPage)]

        cluster.run(for: 3600)
        #expect(cluster.takeovers <= 20)
    }

    @Test func `a ticket does not move the lease once its token has expired`() {
        let cluster = SimulatedCluster([.stable, .stableTicket])
        cluster.breakEverywhere([.stable], with: .rejected(Rejection(errcode: 45009, .slowly)))
        cluster.run(for: 7300)
        cluster.leader.failingFetches[.stableTicket] = .unknown(.errorPage)

        cluster.run(for: 900)
        #expect(cluster.takeovers == 0)
    }

    @Test func `the alarm lasts throughout, and says who has tried and who failed last`() {
        let cluster = SimulatedCluster([.stable])
        let first = cluster.leader
        cluster.breakEverywhere([.stable], with: .unknown(.errorPage))
        cluster.revokeAndReport(.stable)
        cluster.run(for: 150)

        let alarm = first.snapshot.alarms(at: first.now).first { $0.kind == .noToken }
        #expect(!first.isLeader)
        #expect(alarm?.failure?.triedBy.count == 3)
        #expect(alarm?.failure?.node == cluster.leader.name)
        #expect(cluster.alarms.count { $0 == .noToken } == 1)
    }

    @Test func `the lease slows down when one token after another fails on all nodes`() {
        let specs = (1...120).map { CredentialSpec.token(of: "wx\($0)", .stable) }
        let cluster = SimulatedCluster(specs)
        cluster.breakEverywhere(specs, with: .unknown(.errorPage))
        for spec in specs {
            cluster.revokeAndReport(spec.id)
            cluster.run(for: 5)
        }
        #expect(cluster.takeovers <= 45)
    }

    @Test func `reports that no node can check move the lease around once a minute`() {
        let cluster = SimulatedCluster()
        for node in cluster.running {
            node.failingChecks[.classic] = .errorPage
        }
        cluster.run(for: 110, every: 1) { cluster.revokeAndReport(.classic) }
        #expect(cluster.takeovers == 6)
    }

    @Test func `a node that lacks the app gets no turn`() {
        let cluster = SimulatedCluster([.classic, .stable], schedules: [Schedule(), Schedule()])
        cluster.breakEverywhere([.stable], with: .unknown(.errorPage))
        cluster.revokeAndReport(.stable)
        cluster.follower.deliver(.configured([CredentialSpec.classic].apps), after: 0.5)

        cluster.run(for: 30)
        #expect(cluster.takeovers == 0)
    }

    @Test func `a degraded leader keeps the lease if its peer gets no replies from Redis`() {
        let cluster = SimulatedCluster([.stable], schedules: [Schedule(), Schedule()])
        cluster.follower.dropsRepliesUntil = .infinity
        cluster.leader.weChatFailure = .timeout

        cluster.run(for: 120)
        #expect(cluster.takeovers == 0)
    }

    @Test func `without Redis, the nodes do not pass a report around for ever`() {
        let cluster = SimulatedCluster([.stable])
        cluster.world.redis.isOffline = true
        for node in cluster.running {
            node.weChatFailure = .addressRejected
        }
        cluster.run(for: 5)
        cluster.revokeAndReport(.stable)

        cluster.run(for: 120)
        #expect(cluster.probes < 40)
    }

    @Test func `quotas and routine checks do not move the lease`() {
        let cluster = SimulatedCluster([.classic, .stable])
        cluster.leader.failingFetches = [
            .classic: .rejected(Rejection(errcode: 45009, .slowly)),
            .stable: .unknown(.errorPage),
        ]
        cluster.revokeAndReport(.classic)

        cluster.run(for: 900)
        #expect(cluster.takeovers == 0)
    }
}

extension SimulatedCluster {
    fileprivate func breakEverywhere(_ specs: [CredentialSpec], with failure: CallOutcome) {
        for node in running {
            node.failingFetches = Dictionary(uniqueKeysWithValues: specs.map { ($0.id, failure) })
        }
    }

    fileprivate func revokeAndReport(_ id: CredentialID) {
        world.weChat.revoke(id)
        follower.requestRefresh(RefreshRequest(credentialID: id, reason: .report(token(id))))
    }

    fileprivate func timeToRepair(_ id: CredentialID) -> Double {
        revokeAndReport(id)
        return time { serves(id) }
    }
}
