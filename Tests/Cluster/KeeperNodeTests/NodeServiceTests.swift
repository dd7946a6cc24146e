import Alarms
import Basics
import KeeperConfiguration
import KeeperRegistry
import TestSupport
import Testing
import WeChatSimulator

@testable import KeeperCore
@testable import KeeperNode
@testable import NodeFixtures

@Suite(.throttled, .timeLimit(.minutes(3))) struct NodeServiceTests {
    @Test func `a posted alarm is listed as this node's`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            node.parts.alarmBoard.set([Alarm(.externalRotation, message: .externalRotation)], from: "test")

            let expected = Alarm(.externalRotation, message: .externalRotation).about(node.status.me.name)
            #expect(node.parts.diagnostics.alarms(in: node.parts.view.snapshot).visible.contains(expected))
        }
    }

    @Test func `a new token is readable by the time the refresh returns`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()

            let replacement = try await node.replaceToken(at: cluster.weChat)

            #expect(node.credential()?.token == replacement.new.token)
            #expect(node.parts.tokens.owner(of: replacement.old.token) == shop)
        }
    }

    @Test func `each check of a reported token has a connection of its own`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            let token = try await node.waitForCredential().fingerprint
            let before = cluster.weChat.connections

            for _ in 1...2 {
                try await eventually("the token is confirmed") {
                    guard case .token(let grant) = await node.report(token) else { return false }
                    return grant.isStillValid
                }
            }

            #expect(cluster.weChat.connections >= before + 2)
        }
    }

    @Test func `the previous token has no owner after the overlap`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(overlap: .seconds(1))

            let replacement = try await node.replaceToken(at: cluster.weChat)

            try await eventually("the overlap ends") { node.parts.tokens.owner(of: replacement.old.token) == nil }
            #expect(node.parts.tokens.owner(of: replacement.new.token) == shop)
        }
    }

    @Test func `reads do not depend on the node's loop`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            try await node.waitForCredential()

            await node.stop()

            #expect(node.credential() != nil)
            #expect(node.status.credentials.count == 1)
        }
    }

    // MARK: Reloading

    @Test func `every node reports a wrong secret until a reload fixes it`() async throws {
        try await TestCluster.run { cluster in
            let wrongApp = makeApp(secret: "wrong", tickets: [.jsapi])
            let nodes = try await [cluster.start("a", apps: [wrongApp]), cluster.start("b", apps: [wrongApp])]
            for node in nodes {
                for id in [shopToken, shopTicket] {
                    try await eventually("the reason and the next attempt") {
                        reportsWrongSecret(node.parts.tokens.read(id))
                    }
                }
            }

            for node in nodes {
                await node.reload(apps: [makeApp()])
            }

            for node in nodes {
                try await node.waitForCredential()
            }
        }
    }

    @Test func `a reload takes effect before it returns`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            let old = try await node.waitForCredential()

            await node.reload(apps: [makeApp(blog)])

            #expect(node.parts.tokens.read(shopToken) == .unknownApp)
            #expect(node.parts.tokens.owner(of: old.token) == nil)
            try await node.waitForCredential(CredentialID(blog))
        }
    }

    @Test func `a pending call is dropped if the app's account changes`() async throws {
        try await TestCluster.run { cluster in
            let app = App(id: shop, secret: Secret(appSecret), tokenType: .classic)
            var movedApp = app
            movedApp.baseURL = cluster.weChat.url
            // A new store blocks classic fetches for one call window, so keep the timeout short.
            let node = try await cluster.start(apps: [app], callTimeout: .seconds(2), isStoreDown: true)

            node.store.update { store in
                store.onBegin = { [movedApp] in await node.reload(apps: [movedApp]) }
                store.isDown = false
            }

            try await eventually("a token is stored") { !node.store.state.storedCredentials.isEmpty }
            // Only the app with a `baseURL` has an account.
            #expect(node.store.state.storedCredentials.first?.account != nil)
            try await node.waitForCredential()
        }
    }

    // MARK: Starting and stopping

    @Test func `startup waits for the first read of the store, up to a timeout`() async throws {
        try await TestCluster.run { cluster in
            let token = try await cluster.start("a").waitForCredential().token
            let node = try await cluster.start("b", isStoreDown: true)

            await node.service.waitForFirstRead(within: .milliseconds(50))
            #expect(node.parts.tokens.read(shopToken) == .missing(.alarm(.stateFile(nil)), retryAfter: .seconds(1)))

            node.store.update { $0.isDown = false }
            await node.service.waitForFirstRead(within: .seconds(3600))
            #expect(node.credential()?.token == token)
        }
    }

    @Test(arguments: [true, false])
    func `a pending report returns on cancellation or shutdown`(isCancelled: Bool) async throws {
        try await TestCluster.run { cluster in
            cluster.weChat.arm(.init(.hang))
            let node = try await cluster.start()
            try await eventually("the call") { !cluster.weChat.calls.isEmpty }
            let caller = Task { await node.report() }
            // This request returns immediately, which gives the first one time to reach the loop.
            _ = await node.report(of: blog)

            if isCancelled {
                caller.cancel()
            } else {
                await node.stop()
            }

            // The core itself would respond with `timedOut` after ten seconds.
            #expect(await caller.value == .noLeader)
            await node.stop()
            #expect(await node.report() == .noLeader)
        }
    }

    @Test func `a draining node finishes its open call and keeps serving`() async throws {
        try await TestCluster.run { cluster in
            cluster.weChat.arm(.init(.delay, delayAfter: .milliseconds(500)))
            let node = try await cluster.start()
            try await eventually("the call") { !cluster.weChat.calls.isEmpty }

            await node.service.leave()

            #expect(node.parts.view.isDraining)
            #expect(node.status.health.role == .follower)
            #expect(node.credential() != nil)
        }
    }

    // MARK: The lease

    @Test func `stepping down requires the lease and a peer`() async throws {
        try await TestCluster.run { cluster in
            let leader = try await cluster.start("a")
            try await leader.waitForCredential()
            #expect(await leader.parts.operations.stepDown(to: nil, for: .init(client: "ops", address: nil)) == .noPeer)

            let follower = try await cluster.start("b")
            try await follower.waitForCredential()

            #expect(
                await follower.parts.operations.stepDown(to: nil, for: .init(client: "ops", address: nil)).otherLeader
                    == NodeName("a")
            )
            #expect(
                await leader.parts.operations.stepDown(to: nil, for: .init(client: "ops", address: nil)).successor
                    == NodeName("b")
            )
        }
    }

    @Test func `a flood of hints does not starve requests`() async throws {
        try await TestCluster.run { cluster in
            let (hints, publisher) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1000))
            let node = try await cluster.start(hints: hints)
            try await node.waitForCredential()

            // Run on the loop's thread, so that the interleaving does not depend on the machine's load.
            let consumedHintCount = await withTaskExecutorPreference(node.service.thread) { @concurrent in
                for _ in 0..<1000 {
                    publisher.yield()
                }
                for _ in 0..<5 {
                    _ = await node.report(of: blog)
                }
                guard case .enqueued(let freeSlots) = publisher.yield() else { return 0 }
                return freeSlots
            }

            #expect((1..<100).contains(consumedHintCount))
        }
    }

    /// Whether the read failed with a wrong-AppSecret errcode and a retry delay of about an hour.
    private func reportsWrongSecret(_ reading: TokenReading) -> Bool {
        guard case .missing(.fetchFailed(let failure), let retryAfter) = reading else { return false }
        return failure.errcode == 40125 && (3400...3600).contains(retryAfter.wholeSeconds)
    }
}

extension StepDownOutcome {
    fileprivate var otherLeader: NodeName? {
        guard case .notLeader(let leader) = self else { return nil }
        return leader?.name
    }

    fileprivate var successor: NodeName? {
        guard case .handedOver(let successor, _, _) = self else { return nil }
        return successor
    }
}
