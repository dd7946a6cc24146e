import Basics
import KeeperCore
import KeeperMessages
import KeeperStore
import Synchronization
import TestSupport
import Testing
import WeChatSimulator

@testable import KeeperNode

/// What a node writes to the log, the audit, the history, the mirrors and the webhook.
@Suite(.timeLimit(.minutes(3))) struct ReportingTests {
    @Test func earlyDeathIsReportedEverywhereWithoutSecretsOrRedis() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            let (old, new) = try await node.replaceToken(at: cluster.weChat)
            try await eventually("the alarm") { node.status.alarms.map(\.kind) == [.externalRotation] }
            let history = try await node.history { $0.rotations.count == 3 }
            #expect(history.rotations.compactMap(\.fingerprint) == [new, old].map(\.fingerprint))
            #expect(node.logCount("audit=true") == 4 && node.logCount("app.name=商城") >= 3)
            node.spy.state.withLock { $0.isDown = true }
            try await eventually("the outage") { node.status.alarms.contains { $0.kind == .stateFile } }
            let everything = "\(node.log.lines) \(history) \(node.status.alarms.map { $0.message.sentence() })"
            #expect(![old.token.secret, new.token.secret, appSecret, "Redis"].contains { everything.contains($0) })
        }
    }

    @Test func repeatedFailureEntersTheHistoryOnce() async throws {
        try await TestCluster.run { cluster in
            cluster.weChat.arm(.init(.error(-1), times: 2))
            let node = try cluster.start()
            let history = try await node.history { $0.rotations.first?.outcome == .done }
            #expect(history.rotations.map(\.errcode) == [nil, -1])
            #expect(node.logCount("got no token") == 2)
        }
    }

    @Test func historyWaitsForTheStoreAndShowsNothingTwice() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start()
            _ = try await node.history { $0.terms.count == 1 && $0.rotations.count == 1 }
            node.spy.state.withLock { ($0.isDown, $0.failsAppend) = (true, true) }
            for client in ["first", "second"] { node.service.noteStepDownRequest(by: client) }
            try await eventually("the warning") { node.logCount("cannot write the history") > 0 }
            node.spy.state.withLock { $0.isDown = false }
            let history = try await node.history { $0.terms.contains { $0.client == "second" } }
            #expect(history.terms.count { $0.client == "first" } == 1)
        }
    }

    @Test func addressRefusedInTheGatewayReachesTheRobotInChinese() async throws {
        try await TestCluster.run { cluster in
            // WeChat's own message endpoint takes the same body as a WeCom robot.
            cluster.weChat.rotateExternally(blog.rawValue)
            let token = try #require(cluster.weChat.token(of: blog.rawValue))
            let url = "\(cluster.weChat.url)/cgi-bin/message/custom/send?access_token=\(token)"
            let node = try cluster.start(
                "n7",
                yaml: "alarms: { webhook: { value: '\(url)' }, format: wecom, language: zh }"
            )
            var error = WeChatError(.addressRejected, errcode: 40164, app: shop)
            error.address = Excerpt("203.0.113.9")
            node.service.noteAddressRefusal(FetchFailure(refusedWith: error), app: shop)
            try await eventually("the message") { !cluster.weChat.messages.isEmpty }
            let text = cluster.weChat.messages.keys.joined().drop { $0 != "【" }
            for part in ["【告警】商城 (wxshop)", "n7", "203.0.113.9", "处理方法", "白名单"] { #expect(text.contains(part)) }
            node.service.noteAddressRefusal(nil, app: shop)
            #expect(!node.status.alarms.contains { $0.kind == .addressRefused })
        }
    }

    @Test func historyOfOneAppIncludesItsTicketsAndIsCached() async throws {
        try await TestCluster.run { cluster in
            let node = try cluster.start(apps: [app(tickets: [.jsapi]), app(blog)])
            _ = try await node.history { $0.rotations.count == 3 }
            for most in 3...200 {
                let history = try await node.service.history(of: shop, limit: most)
                try #require(
                    Set(history.rotations.map(\.app)) == [CredentialID(shop), CredentialID(shop, ticket: .jsapi)]
                )
            }
            #expect(node.spy.seen.historyReads < 150)
        }
    }

    @Test func onlyTheLeaderWritesMirrorsAndItRetries() async throws {
        try await TestCluster.run { cluster in
            let first = try cluster.start("a", apps: [app(mirror: "key")])
            try await eventually("the mirror") { first.spy.seen.mirrors["key"] != nil }
            let second = try cluster.start("b", apps: [app(mirror: "key")])
            first.spy.state.withLock { $0.failsMirror = true }
            let token = try await first.replaceToken(at: cluster.weChat).new.token
            try await eventually("the new token's mirror") { first.spy.seen.mirrors["key"] == token }
            #expect(second.spy.seen.mirrors.isEmpty)

            await first.service.leave()
            try await eventually("the new leader's mirror") { second.spy.seen.mirrors["key"] == token }
            await second.service.configure([app(mirror: "new")])
            try await eventually("the new key") { second.spy.seen.mirrors["new"] == token }

            second.spy.state.withLock { $0.isDown = true }
            try await eventually("the outage") { !second.status.health.isStoreReachable }
            second.spy.state.withLock { ($0.isDown, $0.mirrors) = (false, [:]) }
            try await eventually("the mirror after the outage") { second.spy.seen.mirrors["new"] == token }
        }
    }

    @Test func alarmWithoutANoticeIsLoggedOnce() async throws {
        try await TestCluster.run { cluster in
            let leader = try cluster.start("a")
            try await leader.credential()
            let other = try cluster.start("b", apps: [app(blog)])
            let vanishing = try cluster.start("c")
            try await vanishing.credential()
            await vanishing.stop()
            try await eventually("both lines") {
                leader.logCount("code=node-missing") > 0 && other.logCount("code=nodes-differ") > 0
            }
            #expect(other.logCount("code=nodes-differ") == 1)
        }
    }
}

extension TestNode {
    fileprivate func history(where isComplete: (History) -> Bool) async throws -> History {
        try await eventually("the history") { isComplete(try await service.history(of: nil, limit: 50)) }
        return try await service.history(of: nil, limit: 50)
    }
}
