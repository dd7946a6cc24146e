import TestSupport
import Testing

/// The commands that `docs/guides/tls.md` relies on.
@Suite(.throttled, .serialized) struct TLSSetupTests {
    private let join = "wxkeeper init b --join a --id b --listen 127.0.0.1:2130"

    @Test func `a joining node is asked for its own certificate and key`() async throws {
        try await withFirstNode { machine in
            let result = try await machine.run(join)

            #expect(result.errors.contains("Put the ones for this node in b (node-key.pem, node.pem)"))
        }
    }

    @Test func `a private key inside a CA file is not copied either`() async throws {
        try await withFirstNode { machine in
            try await installCertificate(in: "b", on: machine)
            try await machine.run("cat a/node-key.pem >>a/ca.pem").checked()

            #expect(try await machine.run(join).errors.contains("Put the ones for this node in b (ca.pem)"))
        }
    }

    @Test func `a joining node keeps the key and the CA that are already installed`() async throws {
        try await withFirstNode { machine in
            try await installCertificate(in: "b", on: machine)
            try await machine.run("cp a/ca.pem b").checked()

            #expect(try await machine.run(join).output.contains("Wrote wxkeeper.yaml to b"))
        }
    }

    @Test func `commands trust the CA in WXKEEPER_CA_FILE`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: "rsa:2048")
            try await machine.start().waitFor("code=listening")
            let health = "wxkeeper health --live --url https://\(machine.address)"

            #expect(try await machine.run(health).errors.contains("set WXKEEPER_CA_FILE"))
            try await machine.run("WXKEEPER_CA_FILE=pem \(health)").checked()
        }
    }

    @Test(arguments: ["status", "health"])
    func `a load balancer that reaches no node is named as the cause`(command: String) async throws {
        try await Machine.with { machine in
            try machine.sandbox.write("listen empty\n  mode http\n  bind \(machine.address)\n", to: "haproxy.cfg")
            try await machine.start("\(Program.find("haproxy")) -n 10 -f haproxy.cfg")

            try await machine.waitUntil(
                "WXKEEPER_KEY=\(clientKey) wxkeeper \(command) 2>&1",
                prints: "HTTP 503: the load balancer got no response from a node"
            )
        }
    }

    @Test func `a request that gets no response is not blamed on the address`() async throws {
        try await Machine.with { machine in
            let proxy = "listen drop\n  mode http\n  bind \(machine.address)\n  http-request reject\n"
            try machine.sandbox.write(proxy, to: "haproxy.cfg")
            try await machine.start("\(Program.find("haproxy")) -n 10 -f haproxy.cfg")

            try await machine.waitUntil(
                "WXKEEPER_KEY=\(clientKey) wxkeeper client revoke shop 2>&1",
                prints: "may have been carried out"
            )
        }
    }

    @Test func `a node that does not trust its peer's certificate names the setting`() async throws {
        try await withFirstNode { machine in
            try await machine.run("sed -i 's/, peers-ca: ca.pem//' a/wxkeeper.yaml").checked()
            let serve = "wxkeeper serve --config a/wxkeeper.yaml"
            let port = try machine.sandbox.port()

            let node = try await machine.start(serve)
            try await machine.start("WXKEEPER_NODE_ID=b WXKEEPER_STATE=b WXKEEPER_LISTEN=127.0.0.1:\(port) \(serve)")

            try await node.waitFor("cannot reach node b")
            #expect(node.output.contains("node.peers-ca"))
            #expect(!node.output.contains("firewall"))
        }
    }

    private func withFirstNode(_ body: (Machine) async throws -> Void) async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(clusterSection(redis) + clientSection)
            try await installCertificate(in: "a", on: machine)
            let tls = "tls: { certificate: node.pem, key: ./node-key.pem }, peers-ca: ca.pem"
            try await machine.run("sed 's|drain: 0s|\(tls)|' a.yaml >a/wxkeeper.yaml").checked()
            try await machine.run("cp a/node.pem a/ca.pem").checked()
            try await body(machine)
        }
    }

    private func installCertificate(in directory: String, on machine: Machine) async throws {
        let issued = try await Certificate.make(in: machine.sandbox, as: directory)
        try await machine.run("install -Dm600 \(issued.path) \(directory)/node.pem").checked()
        try await machine.run("install -Dm600 \(issued.keyPath) \(directory)/node-key.pem").checked()
    }
}
