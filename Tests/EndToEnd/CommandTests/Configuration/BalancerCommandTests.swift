import TestSupport
import Testing

@Suite(.throttled, .serialized) struct BalancerCommandTests {
    private let balancer = "WXKEEPER_KEY=\(clientKey) wxkeeper balancer"
    private let clients = "clients: [{ id: ops, key: { value: \(clientKey) }, can: [admin] }]\n"

    @Test func `HAProxy serves a token with the printed configuration`() async throws {
        try await Machine.with { machine in
            try machine.configure(clients)
            try await machine.serve()
            let port = try machine.sandbox.port()

            try await machine.run("\(balancer) haproxy --port \(port) >wxkeeper.cfg").checked()
            // An unprivileged user may open only so many files.
            try await machine.run("sed -i 's/maxconn [48]000/maxconn 400/' wxkeeper.cfg").checked()
            try await machine.start("\(Program.find("haproxy")) -db -f wxkeeper.cfg")

            let read = "curl --silent -H 'Authorization: Bearer \(clientKey)' http://127.0.0.1:\(port)/token"
            try await machine.waitUntil(read, prints: "access_token")
        }
    }

    @Test func `a stopped member is included with a warning until it is removed`() async throws {
        try await withSecondNode { machine, second, port in
            try await machine.stop(second)
            try await machine.waitUntil("\(balancer) nginx 2>&1", prints: "node b is not up")
            let server = "server 127.0.0.1:\(port) "
            #expect(try await machine.run("\(balancer) nginx").output.contains(server))

            try await machine.waitUntil("WXKEEPER_KEY=\(clientKey) wxkeeper node remove b", prints: "Removed")

            #expect(try await !machine.run("\(balancer) nginx").checked().contains(server))
        }
    }

    @Test func `nodes that disagree about TLS get no configuration`() async throws {
        try await withSecondNode(variables: "WXKEEPER_ADVERTISE=https://127.0.0.1:1") { machine, _, _ in
            try await machine.waitUntil("\(balancer) haproxy 2>&1", prints: "some nodes use TLS, but these do not: a")
        }
    }

    @Test func `a node that advertises TLS is reached with TLS`() async throws {
        try await Machine.with { machine in
            try machine.configure(clients)
            try await machine.serve("WXKEEPER_ADVERTISE=https://127.0.0.1:1 wxkeeper serve --config a.yaml")

            let text = try await machine.run("\(balancer) haproxy --public-port 8080").checked()

            #expect(text.contains("\n    default-server ssl ca-file"))
            #expect(text.contains("setenv PUBLIC_PORT 8080\n"))
        }
    }

    @Test func `bad input prints no configuration`() async throws {
        try await Machine.with { machine in
            try machine.configure(clients)
            try await machine.serve()

            for (options, error) in [
                ("haproxy --port \(machine.port)", "where the load balancer would listen"),
                ("haproxy --public-port \(machine.port)", "must not be public"),
                ("haproxy --public-port 8080 --port 80", "port 80 is for callbacks"),
                ("nginx --public-port 8080 --port 2179", "port 2179 is for callbacks"),
                ("haproxy --public-port 0", "--public-port: use a port from 1 to 65535"),
            ] {
                let result = try await machine.run("\(balancer) \(options)")
                #expect(result.terminationStatus == .exited(64))
                #expect(result.errors.contains(error))
                #expect(result.output.isEmpty)
            }
        }
    }

    private func withSecondNode(
        variables: String = "",
        _ body: (Machine, ChildProcess, Int) async throws -> Void
    ) async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(clusterSection(redis) + clients)
            try await machine.serve()

            let port = try machine.sandbox.port()
            let identity = "WXKEEPER_NODE_ID=b WXKEEPER_STATE=b WXKEEPER_LISTEN=127.0.0.1:\(port)"
            let second = try await machine.serve("\(identity) \(variables) wxkeeper serve --config a.yaml", on: port)
            try await machine.waitUntil("WXKEEPER_KEY=\(clientKey) wxkeeper node list", prints: "\nb ")
            try await body(machine, second, port)
        }
    }
}
