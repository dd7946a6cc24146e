import FoundationEssentials
import TestSupport

/// A stub WeChat server that responds with arbitrary bytes, including invalid HTTP.
///
/// The last path component selects the response. `readDelay=N` in the query delays reading the body by N seconds, and
/// `responseDelay=N` delays the response.
struct ScriptedWeChat {
    private static let script = """
        import http.client, socketserver, sys, time, urllib.parse
        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                url = urllib.parse.urlsplit(self.rfile.readline().split()[1].decode())
                name = url.path.split("/")[-1]
                query = dict(urllib.parse.parse_qsl(url.query))
                headers = http.client.parse_headers(self.rfile)
                print("called", name, flush=True)
                time.sleep(float(query.get("readDelay", 0)))
                self.rfile.read(int(headers.get("Content-Length", 0)))
                time.sleep(float(query.get("responseDelay", 0)))
                self.wfile.write(open(sys.argv[2] + name, "rb").read())
        socketserver.ThreadingTCPServer.allow_reuse_address = True
        socketserver.ThreadingTCPServer.request_queue_size = 64
        server = socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler)
        print("listening", flush=True)
        server.serve_forever()
        """

    let url: String
    private let filePrefix: String
    private let process: ChildProcess

    /// Starts a server that issues a stable token and accepts it.
    init(in sandbox: Sandbox) async throws {
        let port = try sandbox.port()
        url = "http://127.0.0.1:\(port)"
        filePrefix = "\(sandbox.path)/reply-\(port)-"
        process = try await sandbox.start("python3", ["-c", Self.script, "\(port)", filePrefix])
        try stub("stable_token", #"{"access_token":"the-token-of-the-scripted-wechat","expires_in":7200}"#)
        try stub("get_api_domain_ip", #"{"ip_list":[]}"#)
        try await process.waitFor("listening")
    }

    /// Sets a response with status 200.
    func stub(_ name: String, headers: [String] = ["Content-Type: application/json"], _ body: String) throws {
        let lines = ["HTTP/1.1 200 OK", "Connection: close", "Content-Length: \(body.utf8.count)"] + headers
        try stub(name, bytes: Array((lines.joined(separator: "\r\n") + "\r\n\r\n" + body).utf8))
    }

    /// Sets a raw response, including the head.
    func stub(_ name: String, bytes: [UInt8]) throws {
        try Data(bytes).write(to: URL(filePath: filePrefix + name))
    }

    /// Returns the number of requests whose last path component was `name`.
    func calls(of name: String) -> Int {
        process.output.split(separator: "\n").count { $0 == "called \(name)" }
    }
}
