import TestSupport
import Testing
import WeChatSimulator

/// `127.1` stands in for a host name: it is not an IP address to us, and resolves to loopback on every machine.
@Suite(.throttled, .serialized) struct SubscriberHostTests {
    private let rejection = "127.1 resolves to 127.0.0.1, which is outside node.subscriber-networks"
    private let push = "wxkeeper push \(appid) hello 2>&1"

    @Test func `a host name gets events only while its address is in the subscriber networks`() async throws {
        try await withSubscriberInFile(networks: "127.0.0.1") { machine, url in
            try await machine.run("wxkeeper app import \(appid)").checked()
            try await machine.run("wxkeeper app subscribe \(appid) shop --to \(url)").checked()
            try await machine.run(push).checked()

            try await machine.run("sed -i 's/127.0.0.1]/10.0.0.1]/' a.yaml").checked()
            try await machine.run("wxkeeper reload --config a.yaml").checked()

            #expect(try await machine.run(push).output.contains(rejection))
        }
    }

    @Test func `an import that would cut off a subscriber is rejected`() async throws {
        try await withSubscriberInFile(networks: "10.0.0.1") { machine, _ in
            #expect(try await machine.run("wxkeeper app import \(appid)").errors.contains(rejection))
            try await machine.run(push).checked()
        }
    }

    private func withSubscriberInFile(
        networks: String,
        _ body: @Sendable (Machine, _ url: String) async throws -> Void
    ) async throws {
        let keys = SimulatedKeys(token: "theToken", aesKey: nil, receiver: appid)
        try await SimulatedSubscriber.run(keys: keys, behavior: SimulatedSubscriber.echo) { program in
            try await Machine.with { machine in
                let url = program.url.replacing("127.0.0.1", with: "127.1")
                let subscribers = "subscribers: [{ id: bot, url: '\(url)' }]"
                try machine.configure(app: "callback: { token: { value: theToken }, mode: plain, \(subscribers) }")
                try await machine.run("sed -i 's/id: a,/& subscriber-networks: [\(networks)],/' a.yaml").checked()
                try await machine.serve()
                try await body(machine, url)
            }
        }
    }
}
