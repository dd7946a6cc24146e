import ClusterObservation
import Foundation
import KeeperCore
import KeeperHTTP
import KeeperNode
import RedisStore
import Synchronization
import Testing
import WeChatSimulator

@Suite(.timeLimit(.minutes(1))) struct NodeServiceTests {
    @Test func servesTokensAndTicketsFromItsOwnThread() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(apps: [.init(id: shop, line: .stable), .init(ticket: .jsapi, of: shop)])
            let (token, ticket) = try await (node.credential().token, node.credential(shop.ticket(.jsapi)).token)
            #expect(cluster.weChat.standing(of: token.secret)?.newer == 0)
            #expect(node.service.owner(of: token) == shop && node.service.owner(of: ticket) == nil)
            #expect(node.service.role() == .leader && node.service.health().isReady)
            #expect(node.spy.seen.commandsOffThread == 0)
        }
    }

    @Test func newTokenIsReadableWhenTheAnswerArrives() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            #expect(node.reading()?.credential.token == new.token)
            #expect(node.service.owner(of: old.token) == shop)
        }
    }

    @Test func previousTokenHasNoOwnerAfterTheOverlap() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(overlap: .seconds(1))
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            try await eventually("the overlap ends") { node.service.owner(of: old.token) == nil }
            #expect(node.service.owner(of: new.token) == shop)
        }
    }

    @Test func generationChangesOnlyWhenReadingsDo() async throws {
        try await TestCluster.run { cluster in
            try cluster.weChat.arm(.init(.error(WeChatError(code: -1, text: "busy"))))
            let node = try await cluster.start()
            try await eventually("a failed call") { node.logCount("got no token") > 0 }
            let withoutToken = node.service.readGeneration
            cluster.weChat.clearFaults()
            try await eventually("a fresh reading") { node.reading()?.isStale == false }
            let generation = node.service.readGeneration
            #expect(generation != withoutToken)
            node.spy.state.withLock { $0.isDown = true }
            try await eventually("a stale reading") { node.reading()?.isStale == true }
            #expect(node.service.readGeneration == generation)
            node.spy.state.withLock { $0.isDown = false }
            try await eventually("a fresh reading") { node.reading()?.isStale == false }
            #expect(node.service.readGeneration != generation)
        }
    }

    @Test func configureTakesEffectBeforeItReturns() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            let old = try await node.credential()
            await node.service.configure([AppSettings(id: blog, line: .stable)])
            #expect(node.service.read(shop) == .unknownApp && node.service.owner(of: old.token) == nil)
            try await node.credential(blog)
        }
    }

    @Test func waitsForTheFirstReadButNotForever() async throws {
        try await TestCluster.run { cluster in
            let token = try await cluster.start("a").credential().token
            let node = try await cluster.start("b", isStoreDown: true)
            await node.service.waitForFirstRead(within: .milliseconds(50))
            #expect(node.service.read(shop) == .none)
            node.spy.state.withLock { $0.isDown = false }
            await node.service.waitForFirstRead(within: .seconds(3600))
            #expect(node.reading()?.credential.token == token)
        }
    }

    @Test(arguments: [true, false]) func callerIsReleasedByHangingUpOrByShutdown(hangsUp: Bool) async throws {
        try await TestCluster.run { cluster in
            try cluster.weChat.arm(.init(.hang))
            let node = try await cluster.start()
            let caller = Task { await node.report() }
            try await eventually("the call") { !cluster.weChat.calls().isEmpty }
            if hangsUp { caller.cancel() } else { try await node.stop() }
            // The core's own answer, ten seconds later, would be `timedOut`.
            #expect(await caller.value == .noLeader)
            try await node.stop()
            #expect(await node.report() == .noLeader)
        }
    }

    @Test func stepDownNeedsTheLeaseAndAPeer() async throws {
        try await TestCluster.run { cluster in
            let first = try await cluster.start("a")
            try await first.credential()
            #expect(await first.service.stepDown() == .noPeer)
            let second = try await cluster.start("b")
            try await second.credential()
            try await eventually("a peer") { first.service.status().members.count == 2 }
            let status = first.service.status()
            #expect(await second.service.stepDown() == .notLeader(status.me, status.health.epoch))
            let outcome = await first.service.stepDown()
            let successor: NodeName? = if case .handedOver(let name, _, _) = outcome { name } else { nil }
            #expect(successor == NodeName("b"))
        }
    }

    @Test func leaveWaitsForTheOpenCallAndKeepsServing() async throws {
        try await TestCluster.run { cluster in
            try cluster.weChat.arm(.init(.delay, delayAfter: .milliseconds(500)))
            let node = try await cluster.start()
            try await eventually("the call") { !cluster.weChat.calls().isEmpty }
            await node.service.leave()
            #expect(node.service.isDraining && node.service.role() == .follower)
            #expect(node.reading() != nil)
        }
    }

    @Test func floodOfHintsIsTakenOneAtATime() async throws {
        try await TestCluster.run { cluster in
            let (hints, store) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1000))
            let node = try await cluster.start(hints: hints)
            try await node.credential()
            let taken = await withTaskExecutorPreference(node.spy.thread) { @concurrent in
                for _ in 0..<1000 { store.yield() }
                for _ in 0..<5 { _ = await node.report(of: blog) }
                return if case .enqueued(let room) = store.yield() { room } else { 0 }
            }
            #expect((1..<100).contains(taken))
        }
    }

    /// Compares progress, not times: a loop that waited for status questions would make one turn per question at best.
    @Test func floodOfStatusQuestionsDoesNotDelayTheLoop() async throws {
        try await TestCluster.run { cluster in
            let apps = (0..<10_000).map { AppSettings(id: AppID("wx\($0)"), line: .stable) }
            let node = try await cluster.start(apps: apps, isStoreDown: true)
            _ = await node.report()
            let questions = Counter()
            let askers = (0..<3).map { _ in
                Thread { while !Thread.current.isCancelled { _ = (node.service.status(), questions.increment()) } }
            }
            for asker in askers { asker.start() }
            defer { for asker in askers { asker.cancel() } }
            try await eventually("the flood") { questions.value > 3 }
            let answered = await withTaskExecutorPreference(node.spy.thread) { @concurrent in
                let before = questions.value
                for _ in 0..<1000 { _ = await node.report() }
                return questions.value - before
            }
            #expect(answered < 500)
        }
    }
}

private final class Counter: Sendable {
    private let count = Atomic(0)
    var value: Int { count.load(ordering: .relaxed) }
    func increment() -> Int { count.add(1, ordering: .relaxed).newValue }
}
