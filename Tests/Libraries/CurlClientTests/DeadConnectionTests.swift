import Basics
import CurlClient
import TestSupport
import Testing

@Suite(.throttled) struct DeadConnectionTests {
    private let client = CurlClient(usesKeepAlive: true)

    @Test(arguments: [("/drop-next", "/"), ("/", "/drop-now")])
    func `a request fails before its deadline if packets are dropped`(first: String, second: String) async throws {
        try await withServer { url in
            try await post(url + first)

            let error = await #expect(throws: CurlError.self) { try await post(url + second) }

            #expect(error?.cause == .response)
            #expect(error?.wasSent == true)
        }
    }

    @Test func `a server may be slow to respond or to read an upload`() async throws {
        try await withServer { url in
            async let upload: Void = post(url + "/slow", byteCount: 8 << 20)
            try await post(url + "/slow")
            try await upload
        }
    }

    private func post(_ url: String, byteCount: Int = 1) async throws {
        var request = CurlRequest(try HTTPURL(url), method: "POST", body: Array(repeating: 0, count: byteCount))
        request.connectTimeout = .seconds(60)
        _ = try await client.send(request, timeout: .seconds(60))
    }

    private func withServer(_ body: (_ url: String) async throws -> Void) async throws {
        try await Sandbox.with { sandbox in
            let port = try sandbox.port()
            let server = try await sandbox.start(TestProgram.path("dropping_server.py"), ["\(port)"])
            defer { server.expectNoCrash() }
            try await server.waitFor("listening")
            try await body("http://127.0.0.1:\(port)")
        }
    }
}
