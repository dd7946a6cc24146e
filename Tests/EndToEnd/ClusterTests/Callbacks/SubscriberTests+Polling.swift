import TestSupport
import Testing
import WeChatSimulator

extension SubscriberTests {
    @Test func `a node stops polling quickly once its events are delivered`() async throws {
        try await CallbackFixture.with { fixture in
            try await fixture.push(SimulatedPusher.text("hello"))
            try await fixture.waitForDeliveries(1)

            // Quick polls alone would be ten a second.
            try await eventually("the polls slow down") { try await fixture.queueScriptsPerSecond() < 7 }
        }
    }

    @Test func `a node subscribes to the queues' hints again after losing the connection`() async throws {
        try await CallbackFixture.with { fixture in
            try await fixture.waitForHintSubscription()
            try await fixture.cluster.redis.run("CLIENT", "KILL", "TYPE", "pubsub")
            try await fixture.waitForHintSubscription()
        }
    }
}

extension CallbackFixture {
    /// Counts the command with which every run of `queue.lua` begins.
    fileprivate func queueScriptsPerSecond() async throws -> Double {
        let seconds = 3.0
        try await cluster.redis.run("CONFIG", "RESETSTAT")
        try await Task.sleep(for: .seconds(seconds))
        let stats = try await cluster.redis.run("INFO", "commandstats")
        let count = stats.firstMatch(of: /zremrangebyscore:calls=(\d+)/).flatMap { Double($0.1) }
        return (count ?? .infinity) / seconds
    }

    fileprivate func waitForHintSubscription() async throws {
        try await eventually("the node has subscribed") {
            try await cluster.redis.run("PUBSUB", "CHANNELS").contains(":events:hints")
        }
    }
}
