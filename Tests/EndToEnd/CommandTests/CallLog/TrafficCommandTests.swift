import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled, .serialized) struct TrafficCommandTests {
    private let clients = "clients: [{ id: ops, key: { value: \(clientKey) }, apps: all, can: [call, observe] }]\n"

    @Test func `a single node logs calls with --log-calls and keeps them across a restart`() async throws {
        try await Machine.with { machine in
            try machine.configure(clients)
            let clock = try await machine.sandbox.clockAtNoon().map { "\($0)='\($1)'" }.joined(separator: " ")
            let node = try await machine.serve("\(clock) wxkeeper serve --config a.yaml --log-calls")
            try await call("/cgi-bin/echo", at: machine)
            try await call("/cgi-bin/clear_quota", at: machine)
            node.send(.terminate)
            #expect(try await node.ended() == .exited(0))
            #expect(node.output.contains(/client=ops +code=call +errcode=0 +ms=\d+ +path=\/cgi-bin\/echo +status=200/))
            #expect(!node.output.contains("in-the-query"))

            try await machine.serve("\(clock) wxkeeper serve --config a.yaml")
            let failed = try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper calls --failed").checked()
            #expect(failed.contains(/ops +wx\w+ +\/cgi-bin\/clear_quota +200 +48001/))
            #expect(failed.contains("gateway.blocked.quota: /cgi-bin/clear_quota is never forwarded"))
            #expect(!failed.contains("echo"))
            let usage = try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper usage --client ops").checked()
            #expect(usage.contains(/ops +wx\w+ +\/cgi-bin\/echo +1 +0/))
        }
    }

    @Test func `calls --follow prints each call once`() async throws {
        try await Machine.with { machine in
            try machine.configure(clients)
            try await machine.serve()
            let follower = try await machine.start("WXKEEPER_KEY=\(clientKey) wxkeeper calls --follow --json")

            for path in ["/cgi-bin/echo", "/cgi-bin/getcallbackip"] {
                try await call(path, at: machine)
                try await follower.waitFor(#""path":"\#(path)""#)
            }
            #expect(follower.output.count(where: \.isNewline) == 2)
        }
    }

    private func call(_ path: String, at machine: Machine) async throws {
        try await machine.run("curl -s 'http://\(machine.address)\(path)?access_token=\(clientKey)&a=in-the-query'")
    }
}
