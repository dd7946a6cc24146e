import TestSupport
import Testing

/// A running node in front of a `ScriptedWeChat`.
struct Relay {
    struct StalledUploads {
        /// The total size of the node's temporary files while the uploads were paused.
        let spooledBytes: Int
        let successCount: Int
    }

    static let clients = "clients: [{ id: bot, key: { value: \(clientKey) }, apps: all, can: [call, observe] }]\n"

    let machine: Machine
    let wechat: ScriptedWeChat
    let node: ChildProcess

    /// The environment that points other commands at the same WeChat.
    var variables: String { "WXKEEPER_WECHAT_BASE_URL=\(wechat.url)" }

    /// Starts a node and runs `body`.
    ///
    /// `keys` is extra YAML for the `wechat` section. `launcher` is a wrapper command that execs its arguments.
    static func with(
        wechat keys: String = "",
        launcher: String = "",
        _ body: (Relay) async throws -> Void
    ) async throws {
        try await Machine.with { machine in
            let wechat = try await ScriptedWeChat(in: machine.sandbox)
            defer { wechat.process.expectNoCrash() }
            try machine.configure(clients + "wechat: { watch: 0s, \(keys) }")
            let node = try await machine.serve(
                "WXKEEPER_WECHAT_BASE_URL=\(wechat.url) \(launcher) wxkeeper serve --inspectable --config a.yaml"
            )
            try await body(Relay(machine: machine, wechat: wechat, node: node))
        }
    }

    /// Returns the head and body of the node's response, passing `options` to curl.
    func read(_ target: String, _ options: String = "") async throws -> String {
        let curl = "curl -si -H Expect: -H 'Authorization: Bearer \(clientKey)'"
        return try await machine.run("\(curl) '\(machine.address)\(target)' \(options)").output
    }

    func call(_ name: String, _ options: String = "") async throws -> String {
        try await read("/cgi-bin/media/\(name)", options)
    }

    /// Uploads a body that is too large for the buffers between the caller and WeChat.
    func upload(_ name: String) async throws -> String {
        try await machine.run("truncate -s 60M video")
        return try await call(name, "--data-binary @video")
    }

    /// Posts nearly 16 KB to `send`, with 99 values that look like client keys.
    func postMadeUpKeys(distinctCount: Int) async throws -> String {
        let keys = (0..<99).map { "wxk_" + String(repeating: "a", count: 25) + "\(100 + $0 % distinctCount)" }
        let padding = String(repeating: "w", count: 12_000)
        try machine.sandbox.write(#"{"token":\#(keys),"text":"\#(padding)"}"#, to: "body")
        return try await call("send", "--data-binary @body")
    }

    /// Pauses 19 MB uploads before their last byte, measures the node's temporary files, and then completes them.
    func stallUploads(_ count: Int, seconds: Int = 2) async throws -> StalledUploads {
        try wechat.stub("upload", "{}")
        let command = "stall_uploads.py \(machine.address) \(clientKey) \(node.processID) \(count) \(seconds)"
        let numbers = try await machine.run(command).checked().split(separator: "\n")
        return try StalledUploads(spooledBytes: #require(Int(numbers[0])), successCount: #require(Int(numbers[1])))
    }

    /// Returns the CPU time that the node has used.
    func cpuSeconds() async throws -> Double {
        // Fields 14 and 15 are the user and system times, in hundredths of a second; see proc(5).
        let ticks = try await machine.run("awk '{ printf $14 + $15 }' /proc/\(node.processID)/stat").checked()
        return try #require(Double(ticks)) / 100
    }
}
