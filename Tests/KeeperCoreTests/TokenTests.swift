import Basics
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

struct TokenTests {
    private static let lines: [CredentialSpec] = [.classic, .stable, .wecom]

    @Test(arguments: lines) func tokensAreRenewedWithoutAGap(app: CredentialSpec) {
        let cluster = Cluster([app], schedules: [Schedule(watch: .zero)])
        var (gaps, deadFor) = (0, 0.0)
        cluster.run(for: 15_000, every: 0.1) {
            if cluster.leader.read(app.id) == nil { gaps += 1 }
            if !cluster.serves(app) { deadFor += 0.1 }
        }
        // WeCom has no new token until the old one is dead.
        #expect(gaps == 0 && deadFor <= (app == .wecom ? 3 : 0))
        #expect((2...(app == .wecom ? 50 : 6)).contains(cluster.calls.count))
    }

    @Test func aTicketIsTrustedForTwoHoursOnlyAfterItWasSeenToChange() {
        let cluster = Cluster([.classic, .ticket])
        var left: Int64 { cluster.follower.read(CredentialSpec.ticket.id)?.expiresIn ?? 0 }
        cluster.run(for: 7000, every: 50) { #expect((250...600).contains(left)) }
        cluster.world.run(for: 600)
        #expect(left > 6000 && cluster.serves(.ticket))
    }

    @Test(arguments: lines) func manyReportsCostOneQuestionAndOneCall(app: CredentialSpec) {
        let cluster = Cluster([app])
        let dead = cluster.token(app)
        cluster.world.weChat.revoke(app.id)
        var answers: [String] = []
        for number in 0..<300 {
            let request = RefreshRequest(credentialID: app.id, reason: .report(dead))
            cluster.world.nodes[number % 3].ask(request) { answers.append($0.gist) }
        }
        cluster.world.run(for: 1)
        #expect(answers == Array(repeating: "refreshed", count: 300) && cluster.serves(app))
        #expect(cluster.ask(.report(Fingerprint("unknown")), app) == "current")
        cluster.follower.cutOffUntil = .infinity
        #expect(cluster.ask(.report(dead), app) == "current")
        #expect(cluster.probes == 1 && cluster.calls.count == 1)
    }

    @Test func reportsOfALivingTokenCostOneQuestionInTwoSeconds() {
        let cluster = Cluster()
        let end = cluster.world.now + 20
        while cluster.world.now < end { #expect(cluster.ask(.report(cluster.token())) == "valid") }
        #expect((8...10).contains(cluster.probes) && cluster.calls.isEmpty)
    }

    @Test func aReportFollowsTheLeaseAwayFromAFrozenLeader() {
        let cluster = Cluster()
        cluster.leader.frozenUntil = cluster.world.now + 60
        var answers: [String] = []
        let request = RefreshRequest(credentialID: CredentialSpec.classic.id, reason: .report(cluster.token()))
        for node in cluster.running { node.ask(request) { answers.append($0.gist) } }
        cluster.world.run(for: 4.5)
        #expect(answers == ["valid", "valid"])
    }

    @Test func whenWeChatRefusesToCheckOnlyAnOldTokenIsReplaced() {
        let cluster = Cluster()
        cluster.world.weChat.refusesProbes = true
        #expect(cluster.ask(.report(cluster.token())) == "unreachable")
        cluster.world.run(for: 300)
        #expect(cluster.ask(.report(cluster.token())) == "refreshed")
        #expect(cluster.rotations.count == 1 && cluster.alarms.isEmpty)
    }

    @Test(arguments: lines) func aTokenThatDiesUnreportedIsReplacedWithOneAlarm(app: CredentialSpec) {
        let cluster = Cluster([app])
        cluster.world.weChat.revoke(app.id)
        #expect(cluster.time { cluster.serves(app) } < 60)
        #expect(cluster.alarms == [.externalRotation])
        #expect(cluster.running.map { $0.snapshot.credentials[app.id]?.earlyDeaths } == [1, 1, 1])
    }

    @Test func aForeignForcedRefreshIsNoticedBeforeOurTokenDies() {
        let cluster = Cluster([.stable])
        cluster.world.inject(.foreignFetch, at: cluster.leader, credential: CredentialSpec.stable.id)
        cluster.run(for: 400, every: 1) { #expect(cluster.serves(.stable)) }
        #expect(cluster.alarms == [.externalRotation])
    }

    @Test func anOrderAsksWeChatAtOnceButNotTwice() {
        let cluster = Cluster()
        cluster.world.weChat.refusal = Refusal(errcode: 89503, .slowly)
        #expect(cluster.ask(.forced) == "refused 89503")
        cluster.world.weChat.refusal = nil
        #expect(cluster.ask(.forced) == "refreshed")
        #expect(cluster.ask(.forced) == "tooSoon")
        #expect(cluster.calls.count == 2)
    }

    @Test func aRefusedForcedRefreshDoesNotHoldUpTheRenewal() {
        let cluster = Cluster([.stable])
        cluster.world.run(for: 6000)
        cluster.world.weChat.refusal = Refusal(errcode: 45009, .pause(for: .seconds(3600)))
        #expect(cluster.ask(.forced, .stable) == "refused 45009")
        #expect(cluster.leader.health.unhealthy.first?.nextAttempt ?? .seconds(61) <= .seconds(60))
        cluster.world.weChat.refusal = nil
        cluster.world.run(for: 1300)
        #expect(cluster.serves(.stable))
    }

    @Test func lostAnswersDoNotUseUpTheQuota() {
        let cluster = Cluster()
        cluster.world.weChat.isMute = true
        #expect(cluster.ask(.forced) == "unreachable")
        cluster.world.run(for: 3 * 3600)
        #expect(cluster.rotations[1] - cluster.rotations[0] < 6.5)
        #expect(cluster.rotations.count * 8 < 2000)
    }

    @Test func aWatchThatWeChatRefusesFindsAnotherWayOrSaysSo() {
        let cluster = Cluster([.classic, .wecom])
        cluster.world.weChat.refusesProbes = true
        cluster.world.run(for: 130)
        #expect(cluster.alarms == [.failing])
        cluster.world.weChat.revoke(CredentialSpec.wecom.id)
        #expect(cluster.time { cluster.serves(.wecom) } < 61)
    }

    @Test func whileARepairHasToWaitNoNodeVouchesForTheToken() {
        let cluster = Cluster()
        for answer in ["refreshed", "tooSoon"] {
            cluster.world.weChat.revoke(CredentialSpec.classic.id)
            #expect(cluster.ask(.report(cluster.token())) == answer)
        }
        cluster.world.run(for: 1)
        #expect(cluster.follower.read(CredentialSpec.classic.id)?.expiresIn ?? .max <= 270)
        #expect((55...61).contains(cluster.time { cluster.serves() }))
    }

    @Test(arguments: lines) func whileARepairFailsNoNodeVouchesForTheToken(app: CredentialSpec) {
        let cluster = Cluster([app])
        cluster.world.weChat.revoke(app.id)
        cluster.world.weChat.refusal = Refusal(errcode: -1, .backOff)
        #expect(cluster.ask(.report(cluster.token(app)), app) == "refused -1")
        cluster.world.run(for: 1)
        #expect(cluster.running.map { $0.read(app.id)?.expiresIn } == [1, 1, 1])
        #expect(cluster.alarms.contains(.noToken) && cluster.follower.health.unhealthy.map(\.left) == [.zero])
        cluster.world.weChat.refusesProbes = true
        cluster.leader.deliver(.stepDown)
        cluster.world.run(for: 1)
        #expect(cluster.running.map { $0.read(app.id)?.expiresIn } == [1, 1, 1])
        cluster.world.weChat.refusal = nil
        #expect(cluster.time { cluster.follower.read(app.id)?.expiresIn ?? 0 > 7000 } < 5)
    }

    @Test func forgedCallsCanBlockARepairButNotHideTheDeadToken() {
        let cluster = Cluster()
        cluster.world.weChat.revoke(CredentialSpec.classic.id)
        cluster.run(for: 100, every: 1) {
            cluster.record?.call = OpenCall(id: Int64(cluster.world.now), window: .seconds(60))
        }
        #expect(cluster.alarms == [.noToken] && cluster.notices.contains(.foundDead(CredentialSpec.classic.id)))
    }

    @Test func aWeComSecretForAnotherApplicationBringsItsTokenAndTicket() {
        let keys = [
            .wecom,
            CredentialSpec(id: CredentialID(CredentialSpec.wecom.id.app, ticket: .agent), tokenType: .ticket(.agent)),
        ]
        let cluster = Cluster(keys)
        var apps = keys.grouped
        apps[0].secret = Secret("another application's")
        for node in cluster.running { node.deliver(.configured(apps)) }
        cluster.world.run(for: 1)
        #expect(cluster.calls.count == 2 && cluster.calls.first?.kind == .wecom)
        cluster.leader.deliver(.stepDown)
        cluster.world.run(for: 30)
        #expect(cluster.calls.count == 2)
    }

    @Test func aWrongSecretIsTriedAgainOnlyAfterAReload() {
        let cluster = Cluster([.stable], settles: false)
        cluster.world.weChat.refusal = Refusal(errcode: 40125, .stop)
        cluster.world.run(for: 600)
        #expect(cluster.calls.count == 1 && cluster.alarms.contains(.stopped))
        cluster.world.weChat.refusal = nil
        cluster.leader.deliver(.configured([CredentialSpec.stable].grouped))
        #expect(cluster.time { cluster.serves(.stable) } < 1)
    }

    @Test func manyAppsStartSixtyFourAtATimeAndCallersGoFirst() {
        let apps = (1000..<2000).map { CredentialSpec(id: CredentialID(AppID("wx\($0)")), tokenType: .stable) }
        let cluster = Cluster(apps, settles: false)
        cluster.time { cluster.calls.count >= 64 }
        cluster.world.run(for: 0.015)
        #expect(cluster.calls.count == 64)
        #expect(cluster.ask(.report(Fingerprint("old")), apps[999]) == "refreshed")
        #expect(cluster.calls.count < 500 && !cluster.follower.health.isReady)
        cluster.world.settle(within: 5)
        #expect(cluster.calls.count == 1000)
    }
}
