import Basics
import CurlClient
import TestSupport
import Testing

@Suite(.throttled) struct SessionTests {
    private let client = CurlClient()

    @Test func `a new connection resumes the last TLS session`() async throws {
        try await withServer { request, _ in
            let first = try await handshake(for: request)
            let second = try await handshake(for: request)

            #expect([first, second] == ["full", "resumed"])
        }
    }

    @Test func `a request can insist on a full handshake`() async throws {
        try await withServer { request, _ in
            _ = try await handshake(for: request)

            var test = request
            test.usesCaches = false
            let first = try await handshake(for: test)
            let second = try await handshake(for: test)

            #expect([first, second] == ["full", "full"])
        }
    }

    @Test func `a session does not help a request that trusts other CAs`() async throws {
        try await withServer { request, sandbox in
            _ = try await handshake(for: request)

            var stricter = request
            stricter.caFile = try await Certificate.make(in: sandbox, as: "other").path

            let error = await #expect(throws: CurlError.self) { try await handshake(for: stricter) }
            #expect(error?.cause == .tls)
        }
    }

    @Test func `a missing CA file is a failure of TLS`() async throws {
        try await withServer { request, sandbox in
            var untrusting = request
            untrusting.caFile = "\(sandbox.path)/missing.pem"

            let error = await #expect(throws: CurlError.self) { try await handshake(for: untrusting) }

            #expect(error?.cause == .tls)
        }
    }

    private func handshake(for request: CurlRequest) async throws -> String {
        try await client.send(request, timeout: .seconds(60)).text
    }

    private func withServer(_ body: (CurlRequest, Sandbox) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let port = try sandbox.port()
            let certificate = try await Certificate.make(in: sandbox)
            let arguments = ["\(port)", certificate.path, certificate.keyPath]
            let server = try await sandbox.start(TestProgram.path("resuming_server.py"), arguments)
            try await server.waitFor("listening")
            try await body(CurlRequest(HTTPURL("https://127.0.0.1:\(port)"), caFile: certificate.path), sandbox)
        }
    }
}
