import TestSupport
import Testing
import WeChatSimulator

/// `127.1` stands in for a host name: it is not an IP address to us, and resolves to loopback on every machine.
@Suite(.throttled, .serialized) struct SubscriberHostTests {
    private let rejection = "127.1 resolves to 127.0.0.1, which is outside node.subscriber-networks"
    private let wxkeeper = "WXKEEPER_STATE=state wxkeeper"

    @Test func `a host name gets events only while its address is in the subscriber networks`() async throws {
        let keys = SimulatedKeys(token: "theToken", aesKey: nil, receiver: appid)
        try await SimulatedSubscriber.run(keys: keys, behavior: SimulatedSubscriber.echo) { program in
            try await Machine.with { machine in
                let node = "node: { listen: '\(machine.address)', state: state, subscriber-networks: [127.0.0.1] }"
                try machine.sandbox.write(node, to: "a.yaml")
                try await machine.serve()
                let url = program.url.replacing("127.0.0.1", with: "127.1")
                for command in [
                    "echo \(appSecret) | \(wxkeeper) app add \(appid)",
                    "echo theToken | \(wxkeeper) app set-callback \(appid) --token-file - --mode plain",
                    "\(wxkeeper) app subscribe \(appid) shop --to \(url)",
                ] {
                    try await machine.run(command).checked()
                }
                let push = "\(wxkeeper) push \(appid) hello 2>&1"
                try await machine.run(push).checked()

                try await machine.run("sed -i 's/127.0.0.1]/10.0.0.1]/' a.yaml").checked()
                try await machine.run("wxkeeper reload --config a.yaml").checked()

                #expect(try await machine.run(push).output.contains(rejection))
            }
        }
    }
}
