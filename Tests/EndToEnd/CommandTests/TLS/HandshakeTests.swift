import TestSupport
import Testing

/// The executable completes TLS handshakes with common clients, and rejects a weak server certificate.
@Suite(.throttled, .serialized) struct HandshakeTests {
    @Test func `a ClientHello split across two records is accepted`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: "rsa:2048")
            try await machine.start().waitFor("code=listening")

            let client = try await machine.run("split_client_hello.py \(machine.port)")

            #expect(client.output.contains("TLSv1.3"))
        }
    }

    @Test(arguments: ["rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-384"])
    func `common key types work with TLS 1.2 and TLS 1.3`(key: String) async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: key)
            try await machine.start().waitFor("code=listening")

            for version in ["--tls-max 1.2", "--tlsv1.3"] {
                let request = "curl -sSf --cacert pem \(version) https://\(machine.address)/livez"
                let ending = try await machine.run("OPENSSL_CONF=/dev/null \(request)").terminationStatus
                #expect(ending == .exited(0), "\(version)")
            }
        }
    }

    @Test func `a short key is rejected`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: "rsa:1024")

            let check = try await machine.run("wxkeeper check --config a.yaml")

            #expect(check.terminationStatus == .exited(78))
            #expect(check.errors.contains("a weak key or signature"))
        }
    }

    @Test func `a SHA-1 signature is rejected`() async throws {
        try await Machine.with { machine in
            try await machine.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem")
                .checked()
            try await machine.configureTLS(key: "rsa:2048", signing: "-sha1 -CA ca.pem -CAkey ca.key")

            let check = try await machine.run("wxkeeper check --config a.yaml")

            #expect(check.terminationStatus == .exited(78))
            #expect(check.errors.contains("a weak key or signature"))
        }
    }
}
