import WeChatSimulator

/// The demo's callback subscriber, which echoes each message using its own keys.
struct DemoBot: Sendable {
    /// The keys that would be configured in WeChat's console.
    let accountKeys = SimulatedKeys(receiver: DemoCommand.appID)
    private let subscriber: SimulatedSubscriber

    /// Runs `body` while the bot is listening.
    static func run(_ body: (DemoBot) async throws -> Void) async throws {
        let keys = SimulatedKeys(receiver: DemoCommand.appID)
        try await SimulatedSubscriber.run(keys: keys, behavior: SimulatedSubscriber.echo) { subscriber in
            try await body(DemoBot(subscriber: subscriber))
        }
    }

    /// The app's `callback` section.
    var yaml: String {
        let bot = "{ id: bot, url: '\(subscriber.url)', replies: true, \(subscriber.keys.yaml) }"
        return "callback: { \(accountKeys.yaml), subscribers: [\(bot)] }"
    }
}
