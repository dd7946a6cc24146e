import FoundationEssentials
import TestSupport

/// A stub WeChat server that responds with arbitrary bytes, including invalid HTTP.
///
/// The last path component selects the response. `readDelay=N` in the query delays reading the body by N seconds, and
/// `responseDelay=N` delays the response.
struct ScriptedWeChat {
    let url: String
    let process: ChildProcess
    private let filePrefix: String

    /// Starts a server that issues a stable token and accepts it.
    init(in sandbox: Sandbox) async throws {
        let port = try sandbox.port()
        url = "http://127.0.0.1:\(port)"
        filePrefix = "\(sandbox.path)/reply-\(port)-"
        process = try await sandbox.start(TestProgram.path("scripted_wechat.py"), ["\(port)", filePrefix])
        try stub("stable_token", #"{"access_token":"the-token-of-the-scripted-wechat","expires_in":7200}"#)
        try stub("get_api_domain_ip", #"{"ip_list":[]}"#)
        // After a failed call, the node probes `/`.
        try stub("", "")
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
