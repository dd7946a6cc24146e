import KeeperCore
import KeeperNode
import TestSupport
import Testing

@testable import NodeFixtures

@Suite(.throttled, .timeLimit(.minutes(3))) struct MirrorWriterTests {
    @Test func `the leader retries a failed write`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(apps: [makeApp(mirror: "key")])
            try await node.waitForMirror("key", toHold: node.waitForCredential().token)
            node.store.update { $0.failsNextMirror = true }

            let replacement = try await node.replaceToken(at: cluster.weChat)

            try await node.waitForMirror("key", toHold: replacement.new.token)
        }
    }

    @Test func `a follower writes no mirrors until it becomes the leader`() async throws {
        try await TestCluster.run { cluster in
            let leader = try await cluster.start("a", apps: [makeApp(mirror: "key")])
            try await leader.waitForCredential()
            let follower = try await cluster.start("b", apps: [makeApp(mirror: "key")])

            let token = try await leader.replaceToken(at: cluster.weChat).new.token
            try await leader.waitForMirror("key", toHold: token)
            try await eventually("the follower has the token") { follower.credential()?.token == token }
            #expect(follower.store.state.mirrors.isEmpty)

            await leader.service.leave()
            try await follower.waitForMirror("key", toHold: token)
        }
    }

    @Test func `a key added by a reload is written`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(apps: [makeApp(mirror: "old")])
            let token = try await node.waitForCredential().token

            await node.reload(apps: [makeApp(mirror: "new")])

            try await node.waitForMirror("new", toHold: token)
        }
    }

    @Test func `a mirror lost in an outage is written again`() async throws {
        try await TestCluster.run { cluster in
            let node = try await cluster.start(apps: [makeApp(mirror: "key")])
            let token = try await node.waitForCredential().token
            try await node.waitForMirror("key", toHold: token)

            node.store.update { $0.isDown = true }
            try await eventually("the outage") { !node.status.health.isStoreReachable }
            node.store.update { $0.mirrors = [:] }
            node.store.update { $0.isDown = false }

            try await node.waitForMirror("key", toHold: token)
        }
    }
}

extension TestNode {
    fileprivate func waitForMirror(_ key: String, toHold token: Token) async throws {
        try await eventually("the mirror \(key) holds the token") { store.state.mirrors[key] == token }
    }
}
