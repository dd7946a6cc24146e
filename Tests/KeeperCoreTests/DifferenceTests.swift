import Basics
import Testing

@testable import ClusterSimulation
@testable import KeeperCore

/// The nodes' configurations are not the same, or one has changed.
struct DifferenceTests {
    private let app = CredentialSpec.stable

    @Test func aLeaderWithAnOldSecretHandsOverToTheNodeWithTheNewOne() {
        for position in 0..<2 {
            let cluster = Cluster([app])
            let updated = cluster.running.filter { !$0.isLeader }[position]
            resetSecret(in: cluster, updating: [updated])
            let start = cluster.world.now
            #expect(cluster.ask(.report(cluster.token(app)), app, at: cluster.leader) == "refreshed")
            #expect(cluster.world.now - start < 3)
            #expect(updated.isLeader)
            #expect(cluster.serves(app))
        }
    }

    @Test func theHandoverAlsoFollowsALaterUpdate() {
        let cluster = Cluster([app])
        resetSecret(in: cluster, updating: [])
        #expect(cluster.ask(.report(cluster.token(app)), app) == "refused 40125")
        #expect(cluster.terms == 0)
        resetSecret(in: cluster, updating: [cluster.follower])
        #expect(cluster.time { cluster.serves(app) } < 3)
    }

    @Test func theLeaseDoesNotCircleWhenEverySecretIsWrong() {
        let cluster = Cluster([app])
        resetSecret(in: cluster, updating: [cluster.follower])
        cluster.world.weChat.refusal = Refusal(errcode: 40125, .stop)
        cluster.world.run(for: 20_000)
        #expect(cluster.terms == 3)
        #expect(cluster.alarms.contains(.stopped))
    }

    @Test func aHandoverThatWorkedIsNotUsedUp() {
        let cluster = Cluster([app])
        let updated = cluster.follower
        for _ in 1...3 {
            resetSecret(in: cluster, updating: [updated])
            #expect(cluster.ask(.report(cluster.token(app)), app) == "refreshed")
            updated.frozenUntil = cluster.world.now + 10
            cluster.world.run(for: 15)
        }
    }

    @Test func aSecretThatIsCorrectedGetsAnotherTurn() {
        let cluster = Cluster([app])
        resetSecret(in: cluster, updating: [cluster.follower], to: "typo")
        cluster.world.weChat.refusal = Refusal(errcode: 40125, .stop)
        cluster.world.run(for: 600)
        cluster.world.weChat.refusal = nil
        let corrected = cluster.follower
        var apps = [app].grouped
        apps[0].secret = Secret("new")
        corrected.handle(.configured(apps))
        resetSecret(in: cluster, updating: [corrected])
        #expect(cluster.time { cluster.serves(app) } < 3)
    }

    @Test func aRefusalDuringAnOutageLeadsToAHandoverAfterIt() {
        let cluster = Cluster([app])
        resetSecret(in: cluster, updating: [cluster.follower])
        cluster.world.redis.isAway = true
        cluster.world.run(for: 100)
        // So that the same node leads again.
        for node in cluster.running where !node.hasWrongSecret { node.cutFromRedisUntil = cluster.world.now + 0.5 }
        cluster.world.redis.isAway = false
        #expect(cluster.time { cluster.serves(app) } < 10)
    }

    @Test(
        arguments: [
            { $0.corporation = "another" }, { $0.secret = Secret("another application's") },
            { $0.baseURL = "https://wecom.example" }, { $0.tokenType = .stable },
        ] as [@Sendable (inout App) -> Void]
    )
    func nothingOfThePreviousAccountIsServed(change: @Sendable (inout App) -> Void) {
        let keys = [
            .wecom,
            CredentialSpec(id: CredentialID(CredentialSpec.wecom.id.app, ticket: .jsapi), tokenType: .ticket(.jsapi)),
        ]
        let cluster = Cluster(keys)
        var apps = keys.grouped
        change(&apps[0])
        cluster.world.weChat.refusal = Refusal(errcode: 40013, .stop)
        for node in cluster.running { node.handle(.configured(apps)) }
        cluster.run(for: 130, every: 1) {
            #expect(cluster.running.allSatisfy { node in keys.allSatisfy { node.read($0.id) == nil } })
        }
        #expect(cluster.probes == 0)
    }

    @Test func aDifferenceFromSeveralPeersIsOneAlarmAndManyAreCounted() {
        let clients = (1...8).map { Inventory.Item.client("client\($0)") }
        let ours = inventory(clients)
        let differences = ["b", "c"].flatMap { ours.differences(from: inventory([]), of: NodeName($0)) }
        let alarms = Comparison(differences, on: NodeName("a")).alarms
        let peers = [NodeName("b"), NodeName("c")]
        #expect(alarms.first == .differs(.onlyHere(.client("client1")), node: NodeName("a"), peers: peers))
        #expect(alarms.last == .moreDifferences(.clientsDiffer, count: 3))
        #expect(alarms.count == 6)
    }

    private func inventory(_ items: [Inventory.Item]) -> Inventory {
        let hashes = [Inventory.Aspect.keys: Fingerprint("keys")]
        return Inventory(items: Dictionary(uniqueKeysWithValues: items.map { ($0, hashes) }), digest: Fingerprint(""))
    }

    /// Ends the token, and has WeChat refuse the secret of all nodes except the updated ones.
    private func resetSecret(in cluster: Cluster, updating updated: [SimulatedNode], to secret: String = "new") {
        let isUpdated = { (node: SimulatedNode) in updated.contains { $0 === node } }
        cluster.world.weChat.revoke(app.id)
        for node in cluster.running {
            node.hasWrongSecret = !isUpdated(node)
            let others = cluster.running.filter { isUpdated($0) != isUpdated(node) }
            let theirs = Fingerprint(isUpdated(node) ? "old" : secret)
            let differences = others.map { Difference($0.name, .unequal(.app(app.id.app), .secret), theirHash: theirs) }
            node.handle(.compared(Comparison(differences, on: node.name)))
        }
    }
}
