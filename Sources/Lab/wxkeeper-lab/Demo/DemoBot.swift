import ClusterLab
import FoundationEssentials
import WeChatSimulator

/// The demo's callback subscriber.
///
/// Simulated users message the Official Account, and the bot replies using its own keys.
struct DemoBot: Sendable {
    /// The keys that would be configured in WeChat's console.
    let accountKeys = SimulatedKeys(receiver: DemoProgram.newsletterApp)
    private let subscriber: SimulatedSubscriber

    /// Runs `body` while the bot is listening.
    static func run(_ body: (DemoBot) async throws -> Void) async throws {
        let keys = SimulatedKeys(receiver: DemoProgram.newsletterApp)
        try await SimulatedSubscriber.run(keys: keys, behavior: SimulatedSubscriber.echo) { subscriber in
            try await body(DemoBot(subscriber: subscriber))
        }
    }

    /// The app's `callback` section.
    var yaml: String {
        let bot = "{ id: bot, url: '\(subscriber.url)', replies: true, \(subscriber.keys.yaml) }"
        return "callback: { \(accountKeys.yaml), subscribers: [\(bot)] }"
    }

    func callbackURL(in cluster: Cluster) -> String {
        "\(cluster.front.url)/callback/\(accountKeys.receiver)"
    }

    /// Pushes a message or an event every few seconds until the task is canceled.
    func simulateUsers(of cluster: Cluster) async throws {
        let pusher = SimulatedPusher(url: callbackURL(in: cluster), keys: accountKeys)
        while true {
            let time = Int(Date.now.timeIntervalSince1970)
            // Use a different sender than `wxkeeper-lab push`, or the same text in the same second would be a
            // duplicate.
            let text = SimulatedPusher.text("hello", from: "visitor", at: time)
            let event = SimulatedPusher.event("subscribe", from: "visitor", at: time)
            try await pusher.push(Bool.random() ? text : event)
            try await Task.sleep(for: .seconds(Double.random(in: 3...9)))
        }
    }
}
