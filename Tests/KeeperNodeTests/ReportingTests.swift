import ClusterObservation
import KeeperCore
import KeeperHTTP
import KeeperNode
import KeeperTestKit
import RedisStore
import Synchronization
import Testing
import WeChatSimulator

/// What a node writes to the log, the audit, the history, the mirrors and the webhook.
@Suite(.timeLimit(.minutes(1))) struct ReportingTests {
    @Test func earlyDeathIsReportedEverywhereWithoutSecrets() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            try await eventually("the alarm") { node.spy.seen.alarms.map(\.kind) == [.externalRotation] }
            let history = try await node.history { $0.rotations.count == 3 }
            #expect(history.rotations.compactMap(\.fingerprint) == [new, old].map(\.fingerprint.rawValue))
            #expect(node.spy.seen.audit.map(\.what) == ["takeover", "rotation", "repair", "rotation"])
            #expect(node.logCount("took the lease") == 1 && node.logCount("our own nodes with another Redis") == 1)
            let everything = "\(node.log.lines) \(history) \(node.spy.seen.audit)"
            #expect(![old.token.secret, new.token.secret, TestCluster.appSecret].contains { everything.contains($0) })
        }
    }

    @Test func repeatedFailureEntersTheHistoryOnce() async throws {
        try await TestCluster.run { cluster in
            try cluster.weChat.arm(.init(.error(WeChatError(code: -1, text: "busy"))), times: 2)
            let node = try await cluster.start()
            let history = try await node.history { $0.rotations.first?.outcome == "done" }
            #expect(history.rotations.map(\.errcode) == [nil, -1])
            #expect(node.logCount("got no token") == 2)
        }
    }

    @Test func historyWaitsForTheStoreAndShowsNothingTwice() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            _ = try await node.history { $0.terms.count == 1 && $0.rotations.count == 1 }
            node.spy.state.withLock { ($0.isDown, $0.failsAppend) = (true, true) }
            for what in ["first", "second"] { node.service.note(AuditRecord(what, .done), at: .now) }
            try await eventually("the warning") { node.logCount("cannot write the history") > 0 }
            node.spy.state.withLock { $0.isDown = false }
            let history = try await node.history { $0.terms.contains { $0.what == "second" } }
            #expect(history.terms.count { $0.what == "first" } == 1)
        }
    }

    @Test func historyIsFlushedAtShutdown() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start()
            try await node.credential()
            node.spy.state.withLock { $0.appendDelay = .milliseconds(100) }
            await node.service.leave()
            try await node.stop()
            #expect(try await node.service.history(of: nil, most: 1).terms.map(\.what) == ["step-down"])
        }
    }

    @Test func historyOfOneAppIncludesItsTicketsAndIsCached() async throws {
        try await TestCluster.run { cluster in
            let apps = [shop, blog].map { AppSettings(id: $0, line: .stable) } + [.init(ticket: .jsapi, of: shop)]
            let node = try await cluster.start(apps: apps)
            _ = try await node.history { $0.rotations.count == 3 }
            for most in 3...200 {
                let history = try await node.service.history(of: shop, most: most)
                try #require(Set(history.rotations.map(\.appid)) == ["wxshop", "wxshop#jsapi"])
            }
            #expect(node.spy.seen.historyReads < 150)
        }
    }

    @Test func onlyTheLeaderWritesMirrorsAndItRetries() async throws {
        try await TestCluster.run { cluster in
            let mirrors = [shop: [MirrorKey("key", .token)]]
            let first = try await cluster.start("a", mirrors: mirrors)
            try await eventually("the mirror") { first.spy.seen.mirrors["key"] != nil }
            let second = try await cluster.start("b", mirrors: mirrors)
            first.spy.state.withLock { $0.failsMirror = true }
            let token = try await first.replaceToken(at: cluster.weChat).new.token
            try await eventually("the new token's mirror") { first.spy.seen.mirrors["key"] == token }
            #expect(second.spy.seen.mirrors.isEmpty)

            await first.service.leave()
            try await eventually("the new leader's mirror") { second.spy.seen.mirrors["key"] == token }
            await second.service.configure([.init(id: shop, line: .stable)], mirrors: [shop: [.init("new", .token)]])
            try await eventually("the new key") { second.spy.seen.mirrors["new"] == token }

            second.spy.state.withLock { $0.isDown = true }
            try await eventually("the outage") { !second.service.health().isStoreReachable }
            second.spy.state.withLock { ($0.isDown, $0.mirrors) = (false, [:]) }
            try await eventually("the mirror after the outage") { second.spy.seen.mirrors["new"] == token }
        }
    }

    @Test func alarmWithoutANoticeIsLoggedOnce() async throws {
        try await TestCluster.run { cluster in
            let leader = try await cluster.start("a")
            try await leader.credential()
            let other = try await cluster.start("b", apps: [AppSettings(id: blog, line: .stable)])
            let vanishing = try await cluster.start("c")
            try await vanishing.credential()
            try await vanishing.stop()
            try await eventually("both lines") {
                leader.logCount("alarm=node-missing") > 0 && other.logCount("alarm=apps-differ") > 0
            }
            #expect(other.logCount("alarm=apps-differ") == 1)
        }
    }
}

extension TestNode {
    fileprivate func history(where isComplete: (History) -> Bool) async throws -> History {
        try await eventually("the history") { isComplete(try await service.history(of: nil, most: 50)) }
        return try await service.history(of: nil, most: 50)
    }
}
