import Basics
import Certificates
import Foundation
import KeeperCore
import Localization
import RedisClient
import Storage
import TestSupport
import Testing

@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    /// Tests `rediss://` connections against a real server.
    @Suite struct TLS {
        @Test(arguments: ["localhost", "127.0.0.1"])
        func `the server is verified by host name or IP address`(host: String) async throws {
            try await TLSServer.run(for: "DNS:localhost,IP:127.0.0.1") { server in
                let endpoint = RedisEndpoint(host: host, port: server.port, tls: server.trusted)
                try await withStore(.address(endpoint)) { store in
                    try await store.append([1], to: .terms, before: .soon)
                }
            }
        }

        @Test(arguments: ["redis_1", "redis.example.", "REDIS.example", "a.pool.example"])
        func `unusual names are accepted`(host: String) async throws {
            try await TLSServer.run(for: "DNS:redis_1,DNS:redis.example,DNS:*.pool.example") { server in
                #expect(await server.connectionError(host: host, using: server.trusted) == nil)
            }
        }

        /// The first case matters because an attacker who controls DNS could point the name at their own address.
        @Test(arguments: [
            ("localhost", "DNS:redis.example,IP:127.0.0.1,IP:::1"),
            ("127.0.0.1", "DNS:redis.example,IP:127.0.0.2"),
            ("redis.pool.example", "DNS:r*.pool.example"),
            (".pool.example", "DNS:redis.pool.example"),
        ])
        func `a certificate for another host is reported`(host: String, names: String) async throws {
            try await TLSServer.run(for: names) { server in
                let message = try #require(await server.connectionError(host: host, using: server.trusted))
                #expect(message.contains("does not match the host name or address"))
                #expect(message.contains("\(host):\(server.port)"))
            }
        }

        @Test func `an expired certificate is reported`() async throws {
            try await TLSServer.run(isExpired: true) { server in
                let message = try #require(await server.connectionError(using: server.trusted))
                #expect(message.contains("server certificate has expired"))
                #expect(message.contains("127.0.0.1:\(server.port)"))
            }
        }

        @Test func `an unknown CA is reported`() async throws {
            try await TLSServer.run { server in
                let message = try #require(await server.connectionError(using: TLSClientSettings()))
                #expect(message.contains("unknown authority"))
            }
        }

        @Test func `an outdated TLS version is reported`() async throws {
            try await TLSServer.run(protocols: "TLSv1.1") { server in
                let message = try #require(await server.connectionError(using: server.trusted))
                #expect(message.contains("does not support TLS 1.2"))
            }
        }

        @Test func `reloaded CA certificates apply to the next connection`() async throws {
            try await TLSServer.run { server in
                let endpoint = RedisEndpoint(host: "127.0.0.1", port: server.port, tls: TLSClientSettings())
                try await withStore(.address(endpoint)) { store in
                    await #expect(throws: StoreError.self) {
                        try await store.append([1], to: .terms, before: .soon)
                    }

                    try store.renewTLS(server.trusted)

                    try await eventually("the store connects") {
                        (try? await store.append([1], to: .terms, before: .soon)) != nil
                    }
                }
            }
        }

        @Test(arguments: ["TLSv1.2", "TLSv1.3"])
        func `a missing client certificate is reported`(version: String) async throws {
            try await TLSServer.run(requiresClientCertificate: true, protocols: version) { server in
                let message = try #require(await server.connectionError(using: server.trusted))
                #expect(message.contains("client certificate is missing"))
            }
        }

        @Test func `the client certificate is presented`() async throws {
            try await TLSServer.run(requiresClientCertificate: true) { server in
                var settings = server.trusted
                settings.identity = server.identity
                #expect(await server.connectionError(using: settings) == nil)
            }
        }

        @Test(arguments: [("redis.example", true), ("shard.example", true), ("other.example", false)])
        func `a cluster's master may have a seed's name or its announced name`(
            name: String,
            isAccepted: Bool
        ) async throws {
            try await Sandbox.with { sandbox in
                let authority = try await Certificate.make(in: sandbox)
                func start(_ name: String, as file: String) async throws -> (server: RedisServer, port: Int, bus: Int) {
                    let certificate = try await Certificate.make(
                        for: "DNS:\(name)",
                        in: sandbox,
                        as: file,
                        by: authority
                    )
                    let port = try sandbox.port()
                    let bus = try sandbox.port()
                    let settings = """
                        cluster-enabled yes
                        cluster-config-file \(file).conf
                        cluster-port \(bus)
                        cluster-announce-hostname shard.example
                        tls-cluster yes
                        tls-port \(port)
                        tls-auth-clients no
                        tls-cert-file \(certificate.path)
                        tls-key-file \(certificate.keyPath)
                        tls-ca-cert-file \(authority.path)
                        """
                    return (try await RedisServer(settings: [settings], in: sandbox), port, bus)
                }
                let seed = try await start("redis.example", as: "seed")
                let master = try await start(name, as: "master")
                try await master.server.runChecked("CLUSTER ADDSLOTSRANGE 0 16383")
                try await seed.server.runChecked("CLUSTER MEET 127.0.0.1 \(master.port) \(master.bus)")
                try await eventually("the cluster is up") {
                    let slots = try await seed.server.run("CLUSTER", "SLOTS")
                    let info = try await master.server.run("CLUSTER", "INFO")
                    return slots.contains("shard.example") && info.contains("cluster_state:ok")
                }

                let identity = try TLSIdentity(reading: .init(certificate: authority.path, key: authority.keyPath))
                let tls = TLSClientSettings(authorities: identity.chain)
                let route = RedisRoute.cluster(seeds: [RedisEndpoint(host: "redis.example", port: seed.port, tls: tls)])
                let loopback: RedisConnector.Lookup = { _ in ["127.0.0.1"] }
                try await withStore(route, lookup: loopback) { store in
                    let history = try? await store.history(.terms, limit: 1, before: .soon)
                    #expect((history != nil) == isAccepted)
                }
            }
        }

        @Test func `sentinels are verified too, and use reloaded CA certificates`() async throws {
            try await TLSServer.run { server in
                let sentinel = try await server.startSentinel(masterName: "main")
                let login = RedisEndpoint(host: "", tls: TLSClientSettings())

                try await withStore(.sentinel(master: "main", sentinels: [sentinel], server: login)) { store in
                    let untrusted = StoreError.unreachable(.tls(.unknownAuthority))
                    let cause = StoreError.unreachable(.server(address: sentinel.address, cause: untrusted))
                    await #expect(throws: StoreError.unreachable(.noSentinel(cause: cause))) { try await store.tick() }

                    try store.renewTLS(server.trusted)

                    try await eventually("the store reaches the master") { (try? await store.tick()) != nil }
                }
            }
        }
    }
}

/// A Redis server with a self-signed certificate.
private struct TLSServer {
    let port: Int
    let identity: TLSIdentity
    private let sandbox: Sandbox
    /// The command-line arguments that set up TLS, except for the port.
    private let tlsArguments: [String]

    /// Settings that trust the server.
    var trusted: TLSClientSettings { TLSClientSettings(authorities: identity.chain) }

    static func run(
        for names: String = "IP:127.0.0.1",
        isExpired: Bool = false,
        requiresClientCertificate: Bool = false,
        protocols: String = "TLSv1.2 TLSv1.3",
        _ body: (TLSServer) async throws -> Void
    ) async throws {
        try await Sandbox.with { sandbox in
            let certificate = try await Certificate.make(for: names, in: sandbox, isExpired: isExpired)
            let files = TLSIdentity.Files(certificate: certificate.path, key: certificate.keyPath)
            let tlsArguments = [
                "--tls-cert-file", files.certificate,
                "--tls-key-file", files.key,
                "--tls-ca-cert-file", files.certificate,
                "--tls-auth-clients", requiresClientCertificate ? "yes" : "no",
                "--tls-protocols", protocols,
            ]
            let port = try sandbox.port()
            _ = try await RedisServer(["--tls-port", "\(port)"] + tlsArguments, in: sandbox)

            let identity = try TLSIdentity(reading: files)
            try await body(TLSServer(port: port, identity: identity, sandbox: sandbox, tlsArguments: tlsArguments))
        }
    }

    /// Starts a sentinel that uses the server's certificate and monitors its TLS port.
    func startSentinel(masterName: String) async throws -> RedisEndpoint {
        let sentinelPort = try sandbox.port()
        _ = try await RedisServer(
            ["--sentinel", "--tls-port", "\(sentinelPort)", "--tls-replication", "yes"] + tlsArguments,
            settings: ["sentinel monitor \(masterName) 127.0.0.1 \(port) 1"],
            in: sandbox
        )
        return RedisEndpoint(host: "127.0.0.1", port: sentinelPort)
    }

    /// Connects to 127.0.0.1, verifying the certificate against `host`.
    ///
    /// Returns the error message, or nil on success.
    func connectionError(host: String = "127.0.0.1", using settings: TLSClientSettings) async -> String? {
        let endpoint = RedisEndpoint(host: host, port: port)
        do {
            let connection = try await RedisConnector(tls: settings).connect(to: endpoint, at: "127.0.0.1")
            await connection.close()
            return nil
        } catch {
            return StoreError(error).message.text()
        }
    }
}
