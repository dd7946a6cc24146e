import TestSupport
import Testing
import WeChatSimulator

/// Checks the deadlines that operators and WeChat rely on.
@Suite(.exclusive, .serialized, .enabled(if: isCostRun)) struct SpeedTests {
    @Test func `every node serves a token within five seconds of correcting the AppSecret`() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            let correctSecret = cluster.plan.apps[0].secret
            let wrongSecret = String(repeating: "ab", count: 16)
            try cluster.reload(replacing: correctSecret, with: wrongSecret)
            try await cluster.startNodes()
            try await cluster.waitUntilAllNodesShow("40125", at: "/token?appid=\(stable)")

            let start = ContinuousClock.now
            try cluster.reload(replacing: wrongSecret, with: correctSecret)
            try await cluster.token(of: stable)
            #expect(.now - start < .seconds(5))
        }
    }

    @Test func `a push is acknowledged within five seconds even if the bot is slow`() async throws {
        try await CallbackFixture.with("replies: true") { message in
            try? await Task.sleep(for: .seconds(7))
            return await SimulatedSubscriber.echo(message)
        } _: { fixture in
            let options = SimulatedPusher.Options {
                $0.attempts = 1
                $0.timeout = .seconds(5)
            }
            let response = try await fixture.push(SimulatedPusher.text("hello"), options)
            #expect(response == .success)
        }
    }
}
