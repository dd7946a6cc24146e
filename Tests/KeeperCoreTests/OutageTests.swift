import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// Redis is away for a long time.
struct OutageTests {
    private static let renewable: [CredentialSpec] = [.stable, .wecom]

    @Test func forADayOnlyTheLastLeaderFetchesAndEveryNodeServes() {
        let cluster = Cluster([.classic, .stable, .stableTicket, .wecom])
        let leader = cluster.startOutage()
        var gaps = 0
        var deadStableTokens = 0
        var deadWeComTime = 0.0
        cluster.run(for: 86_400, every: 0.5) {
            for app in [CredentialSpec.stable, .stableTicket, .wecom] {
                gaps += cluster.running.count { $0.read(app.id) == nil }
            }
            if !cluster.serves(.stable) { deadStableTokens += 1 }
            if !cluster.serves(.wecom) { deadWeComTime += 0.5 }
        }
        #expect(gaps == 0)
        #expect(deadStableTokens == 0)
        #expect(deadWeComTime <= 12 * 2)
        #expect(cluster.fetchers == [leader.name])
        #expect(cluster.rotations.isEmpty)
        #expect(cluster.running.allSatisfy { $0.health.isReady })
    }

    @Test(arguments: renewable) func aReportGoesToTheLastLeader(app: CredentialSpec) {
        let cluster = Cluster([app])
        let leader = cluster.startOutage()
        let other = cluster.node(otherThan: leader)
        cluster.world.weChat.revoke(app.id)
        #expect(cluster.report(app, at: other) == "refreshed")
        #expect(other.serves(app.id))
        #expect(cluster.time { cluster.serves(app) } < 61)
        #expect(cluster.fetchers == [leader.name])
    }

    @Test(arguments: [true, false]) func aNodeFetchesForItselfAfterThreeSecondsWithoutAnAnswer(isFrozen: Bool) {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        let other = cluster.node(otherThan: leader)
        if isFrozen {
            leader.frozenUntil = .infinity
        } else {
            leader.kill()
        }
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        let start = cluster.world.now
        #expect(cluster.report(.stable, at: other) == "refreshed")
        #expect((2.98...3.6).contains(cluster.world.now - start))
    }

    @Test func aNodeStopsFetchingWhenTheLastLeaderAnswersAgain() {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        leader.frozenUntil = cluster.world.now + 200
        cluster.world.run(for: 210)
        #expect(cluster.fetchers.count == 3)
        let before = cluster.calls.count
        cluster.world.run(for: 8000)
        #expect(cluster.calls[before...].allSatisfy { $0.node == leader.name })
    }

    @Test func aNodeFetchesAtOnceIfTheLastLeaderCannotReachWeChat() {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        leader.obstacle = .timeout
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        let start = cluster.world.now
        #expect(cluster.report(.stable, at: cluster.node(otherThan: leader)) == "refreshed")
        #expect(cluster.world.now - start < 1)
    }

    @Test(arguments: 0..<6) func theOthersWatchWhileTheLastLeaderCannotReachWeChat(phase: Int) {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        leader.obstacle = .timeout
        cluster.world.run(for: 200 + 10 * Double(phase))
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        #expect(cluster.time { cluster.node(otherThan: leader).serves(CredentialSpec.stable.id) } < 65)
    }

    @Test func aRefusalCountsAsAnAnswer() {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        let other = cluster.node(otherThan: leader)
        cluster.world.weChat.refusal = Refusal(errcode: 45009, .slowly)
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        #expect(cluster.report(.stable, at: other) == "refused 45009")
        cluster.world.run(for: 600)
        #expect(cluster.fetchers == [leader.name])
        #expect(cluster.running.map { $0.health.unhealthy.first?.lastFailure?.errcode } == [45009, 45009, 45009])
        #expect(cluster.running.map { $0.read(CredentialSpec.stable.id)?.expiresIn } == [1, 1, 1])
        #expect(cluster.alarms.count { $0 == .noToken } == 3)
        cluster.world.weChat.refusal = nil
        #expect(cluster.time { cluster.serves(.stable) } < 135)
    }

    @Test func aNodeThatStartsDuringTheOutageServesAllButClassicTokens() {
        let cluster = Cluster([.classic, .stable, .stableTicket, .wecom])
        let node = cluster.node(otherThan: cluster.startOutage())
        node.kill()
        node.start()
        let apps = [CredentialSpec.stable, .stableTicket, .wecom].map(\.id)
        #expect(cluster.time { apps.allSatisfy(node.serves) } < 2)
        #expect(node.read(CredentialSpec.classic.id) == nil)
        cluster.world.run(for: 7100)
        #expect(!node.health.isReady, "the other nodes may still have the classic token")
        #expect(cluster.time { node.health.isReady } < 150)
    }

    /// WeCom's token ends 7200 s after the start, and its successor cannot be fetched any sooner.
    @Test(arguments: [7195, 7199, 7199.6, 7200.1]) func losingTheLastLeaderAsATokenEndsCostsNoRead(time: Double) {
        let cluster = Cluster([.wecom])
        let leader = cluster.startOutage()
        let expiry = cluster.world.weChat.newest(CredentialSpec.wecom.id).map(cluster.world.weChat.expiry) ?? 0
        cluster.world.run(for: expiry - 7200 + time - cluster.world.now)
        leader.kill()
        cluster.run(for: 15, every: 0.05) {
            #expect(cluster.running.allSatisfy { $0.read(CredentialSpec.wecom.id) != nil })
        }
        #expect(cluster.serves(.wecom))
    }

    @Test(arguments: renewable) func theLeaderFetchesAgainWhenRedisReturns(app: CredentialSpec) {
        let cluster = Cluster([app])
        let leader = cluster.startOutage()
        cluster.world.weChat.revoke(app.id)
        cluster.time { cluster.serves(app) }
        let before = cluster.calls.count
        cluster.world.redis.isAway = false
        cluster.run(for: 3, every: 0.005) { #expect(cluster.serves(app)) }
        #expect(cluster.calls[before...].map(\.node) == [leader.name])
        #expect(cluster.running.allSatisfy { $0.isHealthy })
        #expect(cluster.world.redis.master.records[app.id]?.credential?.token == cluster.world.weChat.newest(app.id))
    }

    @Test func followersKeepAskingALeaderThatCannotFetchAgain() {
        let cluster = Cluster([.stable])
        let leader = cluster.startOutage()
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        #expect(cluster.report(.stable, at: leader) == "refreshed")
        cluster.world.weChat.refusal = Refusal(errcode: -1, .backOff)
        cluster.world.redis.isAway = false
        #expect(cluster.time { cluster.serves(.stable) } < 61)

        let restarted = cluster.follower
        restarted.kill()
        restarted.start()
        #expect(cluster.time { cluster.serves(.stable) } < 1)
        #expect(cluster.time { cluster.running.allSatisfy { $0.health.unhealthyAppCount == 1 } } < 61)
    }

    @Test func aLastLeaderThatCannotReachWeChatGetsEverythingFromItsPeers() {
        let apps: [CredentialSpec] = [.stable, .stableTicket, .wecom]
        let cluster = Cluster(apps)
        let leader = cluster.startOutage()
        leader.obstacle = .timeout
        var gaps = 0
        cluster.run(for: 15_000, every: 0.5) { gaps += apps.count { leader.read($0.id) == nil } }
        #expect(gaps == 0)
    }

    @Test func aReportStopsANodeFromVouchingForADeadClassicToken() {
        let cluster = Cluster()
        let node = cluster.node(otherThan: cluster.startOutage())
        cluster.world.weChat.revoke(CredentialSpec.classic.id)
        #expect(cluster.report(.classic, at: node) == "noLeader")
        #expect(node.read(CredentialSpec.classic.id)?.expiresIn == 1)
    }

    @Test func aLeaderThatMissedARepairLearnsOfItFromTheOthers() {
        let cluster = Cluster([.stable], schedules: Array(repeating: Schedule(watch: .zero), count: 3))
        let other = cluster.follower
        other.cutOffUntil = cluster.world.now + 20
        cluster.world.run(for: 5)
        cluster.world.weChat.revoke(CredentialSpec.stable.id)
        #expect(cluster.report(.stable, at: other) == "refreshed")
        cluster.world.redis.wipe()
        cluster.run(for: 20, every: 0.01) { #expect(other.serves(CredentialSpec.stable.id)) }
        #expect(cluster.running.allSatisfy { $0.isHealthy })
    }

    @Test func aForcedRefreshThatTheOutageInterruptsLeavesNoDoubt() {
        let cluster = Cluster([.stable])
        cluster.world.weChat.isMute = true
        cluster.leader.ask(RefreshRequest(credentialID: CredentialSpec.stable.id, reason: .forced)) { _ in }
        cluster.time { !cluster.rotations.isEmpty }
        cluster.world.run(for: 0.5)
        cluster.world.weChat.isMute = false
        cluster.startOutage()
        cluster.world.run(for: 15)
        for node in cluster.running {
            let left = node.read(CredentialSpec.stable.id)?.expiresIn ?? 0
            #expect(left > 7000)
        }
    }

    @Test func rotatingCallsWaitAndTheAlarmSaysHowLongClassicTokensLast() {
        let cluster = Cluster([.classic, .stable])
        let leader = cluster.startOutage()
        #expect(cluster.ask(.forced, .stable) == "noLeader")
        #expect(cluster.report(.classic, at: cluster.node(otherThan: leader)) == "noLeader")
        #expect(cluster.world.leader == nil)
        leader.kill()
        let node = cluster.follower
        let alarms = node.snapshot.alarms(at: node.now).filter { $0.kind == .classicExpiring }
        #expect(alarms.map(\.credentialID) == [CredentialSpec.classic.id])
        let expiry = node.read(CredentialSpec.classic.id)?.credential.expiresAt ?? .origin
        #expect(alarms.first?.timeLeft == expiry - node.now)
    }

    @Test func aNodeThatIsCutOffFromAllOthersLeavesServiceWhenItsClassicTokenDies() {
        let cluster = Cluster([.classic, .stable])
        let node = cluster.follower
        node.cutOffUntil = .infinity
        #expect(cluster.ask(.forced, at: cluster.leader) == "refreshed")
        cluster.time { !node.serves(CredentialSpec.classic.id) }
        #expect(cluster.time { node.health.reasonsNotReady == [.outOfStep] } < 11)
    }

    @Test(arguments: [true, false]) func aDeadClassicTokenTakesNoNodeOutOfService(losesLeader: Bool) {
        let cluster = Cluster([.classic, .stable])
        let leader = cluster.startOutage()
        if losesLeader { leader.kill() }
        cluster.world.weChat.revoke(CredentialSpec.classic.id)
        cluster.run(for: 400, every: 1) { #expect(cluster.running.allSatisfy { $0.health.isReady }) }
        #expect(cluster.running.allSatisfy { $0.read(CredentialSpec.classic.id) == nil })
    }

    @Test func aNodeThatAloneHasLostRedisGetsClassicTokensFromItsPeers() {
        let cluster = Cluster()
        cluster.leader.cutFromRedisUntil = .infinity
        cluster.run(for: 9000, every: 1) { #expect(cluster.serves()) }
        #expect(cluster.rotations.count == 2)
    }
}

extension Cluster {
    /// The nodes that have asked WeChat for a credential.
    fileprivate var fetchers: Set<NodeName> { Set(calls.map(\.node)) }

    /// Takes Redis away, waits for the lease to end, and returns the node that led last.
    @discardableResult
    fileprivate func startOutage() -> SimulatedNode {
        let last = leader
        world.redis.isAway = true
        world.run(for: 5)
        return last
    }

    fileprivate func node(otherThan other: SimulatedNode) -> SimulatedNode { running.first { $0 !== other } ?? other }

    /// Reports the token that `node` serves, and returns the gist of its answer.
    fileprivate func report(_ app: CredentialSpec, at node: SimulatedNode) -> String {
        let token = node.read(app.id)?.credential.fingerprint ?? Fingerprint("none")
        return ask(.report(token), app, at: node)
    }
}
