import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests leader failures while a call that rotates the token is in flight.
@Suite(.throttled) struct OpenCallTests {
    @Test func `a leader that is shutting down still stores the new token`() async throws {
        try await withCluster {
            $0.apps = [LabApp(classic, .classic)]
        } do: { cluster in
            let leader = try await cluster.leader()
            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayAfter: .seconds(1)))
            async let response = leader.http.forceRefresh(classic) { cluster.wechat.hasTriggeredFault }
            try await eventually("the call is in flight") { cluster.issuedTokens == 2 }

            try await leader.stop()

            #expect(try await response?.status == 200)
            try await cluster.token(of: classic)
            #expect(cluster.issuedTokens == 2)
        }
    }

    /// The frozen leader's request arrives after its successor's, so the stored token is no longer the newest.
    @Test func `the token is replaced after a frozen leader resumes and sends its request`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(classic, .classic)]
            $0.overlap = .seconds(20)
            $0.nodes = 2
            $0.startsNodes = false
        } do: { cluster in
            let library = try await cluster.sandbox.compileLibrary("freeze_before_fetch.c")
            let trigger = cluster.sandbox.path + "/trigger"
            try await cluster.startNodes(environment: ["LD_PRELOAD": library, "TRIGGER": trigger])
            try await cluster.recover()

            let leader = try await cluster.leader()
            let follower = try await cluster.follower()
            let oldToken = cluster.wechat.token(of: classic)

            // The leader removes the trigger as it freezes.
            try cluster.sandbox.write("", to: "trigger")
            async let _ = leader.http.forceRefresh(classic) { (try? readFile(trigger)) == nil }
            try await eventually("the successor has a new token", every: .milliseconds(100)) {
                guard let token = await follower.http.token(of: classic) else { return false }
                return token != oldToken
            }

            leader.send(.resume)
            try await eventually("the late request arrives") { cluster.issuedTokens >= 3 }
            try await cluster.token(of: classic)

            let callers = cluster.wechat.calls.filter(\.isRotating).map(\.node)
            #expect(callers == [leader.name, follower.name, leader.name, follower.name])
        }
    }

    /// `withCluster` fails the test if the successor's call overlaps the slow one.
    @Test func `a new leader honors the previous leader's longer call timeout`() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(classic, .classic)]
            $0.overlap = .seconds(20)
            $0.nodes = 2
            $0.relays = [.redis]
            $0.startsNodes = false
        } do: { cluster in
            let slowNode = cluster.nodes[0]
            let quickNode = cluster.nodes[1]
            try slowNode.configure(replacing: "ttl: 3s", with: "ttl: 12s")
            try slowNode.configure(replacing: "timeout: 3s", with: "timeout: 8s")
            try quickNode.configure(replacing: "timeout: 3s", with: "timeout: 1s")

            // The slow node starts alone, so that it becomes the leader.
            try await slowNode.start()
            try await cluster.leader()
            try await cluster.recover()

            cluster.wechat.arm(SimulatedFault(.delay, endpoint: .token, times: 1, delayBefore: .seconds(7.5)))
            async let _ = slowNode.http.forceRefresh(classic) { cluster.wechat.hasTriggeredFault }
            try await eventually("the call is in flight") { cluster.wechat.hasTriggeredFault }

            try slowNode.relay(.redis).cut()
            try await eventually("the next leader has called too") { cluster.issuedTokens >= 3 }
        }
    }
}
