import Basics
import CurlClient
import TestSupport
import Testing

struct DeadConnectionTests {
    /// Drops packets with a socket filter, which needs no privileges.
    private static let server = """
        import ctypes, http.server, socket, struct, sys, time
        SO_ATTACH_FILTER, BPF_RET = 26, 6
        reject_all = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RET, 0, 0, 0))
        drop_filter = struct.pack("HP", 1, ctypes.addressof(reject_all))

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                if self.path == "/slow":
                    time.sleep(10)
                self.rfile.read(int(self.headers["Content-Length"]))
                if self.path.startswith("/drop"):
                    for target in self.connection, server.socket:
                        target.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, drop_filter)
                if self.path != "/drop-now":
                    self.wfile.write(b"HTTP/1.1 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n")
                self.close_connection = False

        server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
        print("listening")
        server.serve_forever()
        """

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
            try await sandbox.start("python3", ["-uc", Self.server, "\(port)"]).waitFor("listening")
            try await body("http://127.0.0.1:\(port)")
        }
    }
}
