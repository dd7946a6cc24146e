import Basics
import KeeperCore
import KeeperStore
import Synchronization
import TestSupport
import Testing
import WeChatSimulator

@testable import KeeperNode
@testable import KeeperServer

@Suite(.timeLimit(.minutes(3))) struct NodeServiceTests {
    @Test func servesTokensAndTickets() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start(apps: [app(tickets: [.jsapi])])
            let (token, ticket) = try await (
                node.credential().token, node.credential(CredentialID(shop, ticket: .jsapi)).token
            )
            #expect(cluster.weChat.standing(of: token.secret)?.newer == 0)
            #expect(node.service.owner(of: token) == shop && node.service.owner(of: ticket) == nil)
            #expect(node.status.health.role == .leader && node.status.health.isReady)
        }
    }

    @Test func newTokenIsReadableWhenTheAnswerArrives() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            #expect(node.reading()?.credential.token == new.token)
            #expect(node.service.owner(of: old.token) == shop)
        }
    }

    @Test func previousTokenHasNoOwnerAfterTheOverlap() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start(overlap: .seconds(1))
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            try await eventually("the overlap ends") { node.service.owner(of: old.token) == nil }
            #expect(node.service.owner(of: new.token) == shop)
        }
    }

    @Test func everyNodeExplainsAWrongSecretUntilAReloadMendsIt() async throws {
        try await TestCluster.run { cluster in
            let nodes = try ["a", "b"].map { try cluster.start($0, apps: [app(secret: "wrong", tickets: [.jsapi])]) }
            for (node, id) in nodes.flatMap({ [($0, CredentialID(shop)), ($0, CredentialID(shop, ticket: .jsapi))] }) {
                try await eventually("the reason and the time of the next attempt") {
                    guard case .missing(.fetchFailed(let failure), let wait) = node.service.read(id) else {
                        return false
                    }
                    return failure.errcode == 40125 && (3400...3600).contains(wait.wholeSeconds)
                }
            }
            for node in nodes { await node.service.configure([app()]) }
            for node in nodes { try await node.credential() }
        }
    }

    @Test func forwardedRequestIsAcceptedOnceInTimeAndFromThisClusterOnly() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            let me = node.status.me.incarnation
            let peers = PeerResponder(provider: node.service, logger: node.log.logger)
            func send(
                _ nonce: UInt64,
                in name: String = "prod",
                to: Incarnation,
                age: Int = 0
            ) async -> PeerRequest.Reply? {
                let (seal, request) = (
                    name == "prod" ? node.service.secret.seal : Seal(secret: cluster.secret, cluster: name),
                    RefreshRequest(app: blog, reason: .forced)
                )
                let message = PeerRequest(
                    question: .refresh(request),
                    recipient: to,
                    time: PeerClock().now - .seconds(age),
                    nonce: nonce
                )
                let body = Array(seal.seal(message, for: "request").utf8)
                let reply = await peers.answer(body)
                return reply.flatMap { seal.open(String(utf8: $0), for: "reply \(nonce)") }
            }
            #expect(await send(1, to: me) == .answer(.unknownApp))
            #expect(await send(1, to: me) == nil)
            #expect(await send(2, to: me - 1) == nil)
            #expect(await send(3, in: "test", to: me) == nil)
            #expect(await "\(send(4, to: me, age: 61) as Any)".contains("wrongTime"))
        }
    }

    @Test func configureTakesEffectBeforeItReturns() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            let old = try await node.credential()
            await node.service.configure([app(blog)])
            #expect(node.service.read(CredentialID(shop)) == .unknownApp && node.service.owner(of: old.token) == nil)
            try await node.credential(CredentialID(blog))
        }
    }

    @Test func waitsForTheFirstReadButNotForever() async throws {
        try await TestCluster.run { cluster in
            let token = try await cluster.start("a").credential().token
            let node = try cluster.start("b", isStoreDown: true)
            await node.service.waitForFirstRead(within: .milliseconds(50))
            #expect(node.service.read(CredentialID(shop)) == .missing(.alarm(.stateFile(nil)), retryAfter: .seconds(1)))
            node.spy.state.withLock { $0.isDown = false }
            await node.service.waitForFirstRead(within: .seconds(3600))
            #expect(node.reading()?.credential.token == token)
        }
    }

    @Test(arguments: [true, false]) func callerIsReleasedByHangingUpOrByShutdown(hangsUp: Bool) async throws {
        try await TestCluster.run { cluster in
            cluster.weChat.arm(.init(.hang))
            let node = try cluster.start()
            try await eventually("the call") { !cluster.weChat.calls.isEmpty }
            let caller = Task { await node.report() }
            _ = await node.report(of: blog)
            if hangsUp { caller.cancel() } else { await node.stop() }
            // The core's own answer, ten seconds later, would be `timedOut`.
            #expect(await caller.value == .noLeader)
            await node.stop()
            #expect(await node.report() == .noLeader)
        }
    }

    @Test func stepDownNeedsTheLeaseAndAPeer() async throws {
        try await TestCluster.run { cluster in
            let first = try cluster.start("a")
            try await first.credential()
            #expect(await first.service.stepDown() == .noPeer)
            let second = try cluster.start("b")
            try await second.credential()
            try await eventually("a peer") { first.status.members.count == 2 }
            let refusal = await second.service.stepDown()
            let leader: NodeName? = if case .notLeader(let member, _) = refusal { member?.name } else { nil }
            #expect(leader == NodeName("a"))
            let outcome = await first.service.stepDown()
            let successor: NodeName? = if case .handedOver(let name, _, _) = outcome { name } else { nil }
            #expect(successor == NodeName("b"))
        }
    }

    @Test func leaveWaitsForTheOpenCallAndKeepsServing() async throws {
        try await TestCluster.run { cluster in
            cluster.weChat.arm(.init(.delay, delayAfter: .milliseconds(500)))
            let node = try cluster.start()
            try await eventually("the call") { !cluster.weChat.calls.isEmpty }
            await node.service.leave()
            #expect(node.service.isDraining && node.status.health.role == .follower)
            #expect(node.reading() != nil)
        }
    }

    @Test func floodOfHintsIsTakenOneAtATime() async throws {
        try await TestCluster.run { cluster in
            let (hints, store) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1000))
            let node = try cluster.start(hints: hints)
            try await node.credential()
            let taken = await withTaskExecutorPreference(node.service.thread) { @concurrent in
                for _ in 0..<1000 { store.yield() }
                for _ in 0..<5 { _ = await node.report(of: blog) }
                return if case .enqueued(let room) = store.yield() { room } else { 0 }
            }
            #expect((1..<100).contains(taken))
        }
    }

    @Test func questionsNeedNoTurnOfTheLoop() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            try await node.credential()
            await node.stop()
            #expect(node.reading() != nil && node.status.credentials.count == 1)
        }
    }
}
