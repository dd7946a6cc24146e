import TestSupport
import Testing

/// A peer cannot force the executable into an expensive TLS key exchange.
///
/// These tests ignore the system's OpenSSL configuration, which could mask a bug by disabling the expensive groups.
@Suite(.throttled, .serialized) struct KeyExchangeTests {
    private static let noOpenSSLConfig = "OPENSSL_CONF=/dev/null"
    /// TLS 1.2 needs an RSA key to negotiate DHE.
    private static let key = "rsa:2048"

    @Test func `the server negotiates only cheap curves`() async throws {
        try await Machine.with { machine in
            try await machine.configureTLS(key: Self.key)
            try await machine.start("\(Self.noOpenSSLConfig) wxkeeper serve --config a.yaml").waitFor("code=listening")

            for offer in ["ffdhe8192", "ffdhe4096", "ffdhe2048", "P-521", "X448"] {
                let ending = try await connect(to: machine, "-tls1_3 -groups \(offer)").terminationStatus
                #expect(ending == .exited(1), "\(offer)")
            }
            #expect(try await connect(to: machine, "-tls1_2 -cipher kDHE").terminationStatus == .exited(1))
            #expect(try await connect(to: machine, "-groups ffdhe8192:X25519").output.contains("Temp Key: X25519"))
            for offer in ["-groups P-256", "-groups P-384", "-tls1_2"] {
                let ending = try await connect(to: machine, offer).terminationStatus
                #expect(ending == .exited(0), "\(offer)")
            }
        }
    }

    @Test(arguments: ["rediss", "https"]) func `outgoing TLS rejects expensive groups`(scheme: String) async throws {
        try await expect("FAILURE", from: scheme, serverOptions: "-tls1_3 -groups ffdhe8192")
        try await expect("ESTABLISHED", from: scheme, serverOptions: "-tls1_2")
    }

    @Test(
        .enabled("needs an OpenSSL with DHE") {
            try await ProcessResult(running: "openssl", ["ciphers", "kDHE"]).output.contains("DHE")
        }
    )
    func `Redis connections reject DHE`() async throws {
        try await expect("FAILURE", from: "rediss", serverOptions: "-tls1_2 -cipher kDHE")
    }

    private func connect(to machine: Machine, _ options: String) async throws -> ProcessResult {
        try await machine.run("\(Self.noOpenSSLConfig) openssl s_client -connect \(machine.address) \(options)")
    }

    /// Runs `check --live` against a server with the given options, and checks the handshake result that it logs.
    private func expect(_ outcome: String, from scheme: String, serverOptions: String) async throws {
        try await Machine.with { machine in
            try await machine.makeCertificate(key: Self.key)
            let address = "127.0.0.1:\(try machine.sandbox.port())"
            let options = "-rev -accept \(address) -cert pem -key key \(serverOptions)"
            let server = try await machine.start("\(Self.noOpenSSLConfig) stdbuf -oL openssl s_server \(options)")
            try await server.waitFor("ACCEPT")

            var variables = Self.noOpenSSLConfig
            if scheme == "rediss" {
                let redis = "redis: 'rediss://\(address)', redis-tls: { ca: pem }"
                try machine.configure("cluster: { \(redis), secret: { value: \(appSecret) } }")
            } else {
                try machine.configure("wechat: { ca: pem }")
                variables += " WXKEEPER_WECHAT_BASE_URL=https://\(address)"
            }
            try await machine.run("\(variables) wxkeeper check --live --config a.yaml")

            try await server.waitFor("CONNECTION ")
            #expect(server.output.contains("CONNECTION \(outcome)"))
        }
    }
}
