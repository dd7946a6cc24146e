import TestSupport
import Testing

/// Tests token fetches over a bad link, with the kernel's real retransmissions.
@Suite(.throttled) struct PacketLossTests {
    /// The modes of `lossy_wechat.py`.
    enum Link: String {
        case slow
        case verySlow = "very-slow"
        case lostSYN = "lost-syn"
        case cut
    }

    enum Fate: CaseIterable {
        case timesOut
        case dies
        case freezes
    }

    /// Otherwise it could arrive during the next leader's fetch, and replace that token.
    @Test(arguments: Fate.allCases)
    func `an abandoned fetch does not arrive when the link returns`(fate: Fate) async throws {
        try await withNode(behind: .cut) { _, node, wechat in
            try await wechat.waitFor("dropping the request")
            switch fate {
            case .timesOut: break
            case .dies: node.send(.kill)
            case .freezes: node.send(.suspend)
            }

            try await wechat.ended()
            #expect(wechat.output.contains("never arrived"))
        }
    }

    @Test(arguments: [Link.slow, .lostSYN])
    func `a fetch succeeds if connecting takes more than a second`(link: Link) async throws {
        try await withNode(behind: link) { machine, _, _ in
            try await machine.waitUntil("wxkeeper token", prints: "slow-token")
        }
    }

    @Test func `a fetch that replaces nothing may spend its whole timeout on connecting`() async throws {
        try await withNode(behind: .verySlow, api: "stable", timeout: "9s") { machine, _, _ in
            try await machine.waitUntil("wxkeeper token", prints: "slow-token")
        }
    }

    @Test func `a rotating call keeps time for its response, and its error names the settings`() async throws {
        try await withNode(behind: .verySlow, timeout: "9s") { _, node, _ in
            try await node.waitFor("raise wechat.timeout first, and then consider wechat.fallback-urls")
            #expect(node.output.contains("cannot reach WeChat"))
        }
    }

    private func withNode(
        behind link: Link,
        api: String = "classic",
        timeout: String = "3s",
        body: (Machine, _ node: ChildProcess, _ wechat: ChildProcess) async throws -> Void
    ) async throws {
        try await Machine.with { machine in
            let port = try machine.sandbox.port()
            let tls = try await Certificate.make(in: machine.sandbox)
            let arguments = ["\(port)", tls.path, tls.keyPath, link.rawValue]
            let wechat = try await machine.sandbox.start(TestProgram.path("lossy_wechat.py"), arguments)
            try await wechat.waitFor("listening")

            try machine.configure(app: "api: \(api)", "wechat: { ca: '\(tls.path)', timeout: \(timeout) }")
            let node = try await machine.start(
                "WXKEEPER_WECHAT_BASE_URL=https://127.0.0.1:\(port) wxkeeper serve --config a.yaml"
            )
            try await body(machine, node, wechat)
        }
    }
}
