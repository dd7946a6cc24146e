import TestSupport
import Testing
import TokenAPI

@testable import KeeperCore
@testable import KeeperServer
@testable import ServerFixtures

@Suite(.throttled) struct HealthTests {
    @Test(arguments: ["/livez", "/readyz", "/leader", "/health"])
    func `a health check needs no key and reveals no app or address`(path: String) async throws {
        try await TestServer.with { node in
            node.failFetch(for: "wx1", losingToken: true)
            let reply = try await node.get(path)
            #expect(reply.status == 200)
            for word in ["wx1", "商城", "http"] {
                #expect(!reply.body.contains(word))
            }
        }
    }

    @Test func `the health endpoint counts apps without a token`() async throws {
        try await TestServer.with { node in
            node.failFetch(for: "wx1", losingToken: true)
            let reply = try await node.get("/health")
            #expect(reply["apps"] == #"{"healthy":3,"total":4,"unhealthy":1}"#)
        }
    }

    @Test func `a stuck node fails every health check`() async throws {
        try await TestServer.with { node throws in
            node.fake.with { $0.now = $0.now + Schedule.stuckAfter }
            for path in ["/livez", "/readyz", "/leader", "/health"] {
                #expect(try await node.get(path).status == 503)
            }
            #expect(try await node.status().problems.first?.code == "not-ready")
        }
    }

    @Test func `simultaneous health checks share one response`() async throws {
        try await TestServer.with { node throws in
            #expect(try await node.get("/readyz").status == 200)

            node.fake.with { $0.snapshot.node.me.isDraining = true }
            #expect(try await node.get("/readyz").status == 200)

            node.fake.with { $0.now = $0.now + .milliseconds(10) }
            #expect(try await node.get("/readyz")["reasons"] == #"["draining"]"#)
        }
    }
}
