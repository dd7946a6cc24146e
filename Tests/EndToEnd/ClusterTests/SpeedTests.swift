import TestSupport
import Testing
import WeChatSimulator

/// How soon a cluster responds, which `make bench` measures with a release build.
@Suite(.serialized, .enabled(if: isBenchmarkRun)) struct SpeedTests {
    @Test func everyNodeServesATokenWithinFiveSecondsOfCorrectingTheAppSecret() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            let rightSecret = cluster.plan.apps[0].secret
            let wrongSecret = String(repeating: "ab", count: 16)
            try cluster.reload(replacing: rightSecret, with: wrongSecret)
            try await cluster.startNodes()
            try await cluster.waitUntilAllNodesShow("40125", at: "/token?appid=\(stable)")

            let start = ContinuousClock.now
            try cluster.reload(replacing: wrongSecret, with: rightSecret)
            try await cluster.token(of: stable)
            #expect(.now - start < .seconds(5))
        }
    }

    @Test func aPushIsAcknowledgedWithinFiveSecondsAlthoughTheBotIsSlow() async throws {
        try await Stage.with("replies: true") { message in
            try? await Task.sleep(for: .seconds(7))
            return await SimulatedSubscriber.echo(message)
        } _: { stage in
            let manner = SimulatedPusher.Manner {
                $0.attempts = 1
                $0.timeout = .seconds(5)
            }
            let answer = try await stage.push(SimulatedPusher.text("hello"), manner)
            #expect(answer == .success)
        }
    }
}
