import Basics
import Foundation
import KeeperCore
import KeeperMessages
import KeeperTLS
import TestSupport
import Testing

@testable import KeeperStore

extension Certificate {
    fileprivate func trusted(isShown: Bool = false) throws -> RedisTLS {
        let (all, key) = try (TLSCertificate.all(in: readFile(path)), #require(TLSKey.first(in: readFile(keyPath))))
        return try RedisTLS(TLSContext(trusting: all, showing: isShown ? (all, key) : nil))
    }
}

extension StoreTests {
    /// `rediss://` against a real server.
    @Suite struct TLS {
        /// Runs `body` with a server whose certificate is its own authority.
        private func withServer(
            for names: String,
            isOver: Bool = false,
            wantsOurs: Bool = false,
            _ body: (RedisEndpoint, Certificate) async throws -> Void
        ) async throws {
            try await Sandbox.with { folder in
                let certificate = try await Certificate.make(for: names, in: folder, isOver: isOver)
                let port = try folder.port()
                let arguments = [
                    "--tls-port", "\(port)", "--tls-cert-file", certificate.path, "--tls-key-file", certificate.keyPath,
                    "--tls-ca-cert-file", certificate.path, "--tls-auth-clients", wantsOurs ? "yes" : "no",
                ]
                try await withRedisServer(arguments) { _ in
                    try await body(RedisEndpoint(host: "127.0.0.1", port: port), certificate)
                }
            }
        }

        private func complaint(of endpoint: RedisEndpoint) async -> String {
            do throws(StoreError) {
                let redis = try await RedisConnection(to: endpoint)
                await redis.close()
                return "none"
            } catch {
                return error.trouble.text()
            }
        }

        @Test func serverIsVerifiedByNameOrAddressAndAuthoritiesCanBeReloaded() async throws {
            try await withServer(for: "DNS:localhost,IP:127.0.0.1") { endpoint, certificate in
                for host in ["localhost", "127.0.0.1"] {
                    var endpoint = endpoint
                    (endpoint.host, endpoint.tls) = (host, try certificate.trusted())
                    try await withStore(.address(endpoint)) { store in
                        try await store.append([1], to: .terms, before: .soon)
                    }
                }
                var stranger = endpoint
                stranger.tls = try RedisTLS(TLSContext(trusting: nil))
                #expect(await complaint(of: stranger).contains("unknown authority"))
                // A reload replaces the authorities through a copy.
                let copy = stranger.tls
                copy?.replace(by: try certificate.trusted())
                #expect(await complaint(of: stranger) == "none")
            }
        }

        @Test(arguments: [
            ("DNS:redis.example,IP:127.0.0.2", false, "for another name or address"),
            ("IP:127.0.0.1", true, "its certificate has expired"),
        ])
        func wrongCertificateIsExplained(names: String, isOver: Bool, words: String) async throws {
            try await withServer(for: names, isOver: isOver) { endpoint, certificate in
                var endpoint = endpoint
                endpoint.tls = try certificate.trusted()
                let complaint = await complaint(of: endpoint)
                #expect(complaint.contains(words) && complaint.contains(endpoint.address), "\(complaint)")
            }
        }

        /// Whoever controls DNS could point the name at an address that they have a certificate for.
        @Test func certificateForTheAddressDoesNotProveTheName() async throws {
            try await withServer(for: "DNS:redis.example,IP:127.0.0.1,IP:::1") { endpoint, certificate in
                var endpoint = endpoint
                (endpoint.host, endpoint.tls) = ("localhost", try certificate.trusted())
                #expect(await complaint(of: endpoint).contains("for another name or address"))
            }
        }

        @Test func clientCertificateIsPresented() async throws {
            try await withServer(for: "IP:127.0.0.1", wantsOurs: true) { endpoint, certificate in
                var endpoint = endpoint
                endpoint.tls = try certificate.trusted()
                #expect(await complaint(of: endpoint).contains("client certificate is missing"))
                endpoint.tls = try certificate.trusted(isShown: true)
                #expect(await complaint(of: endpoint) == "none")
            }
        }
    }
}
