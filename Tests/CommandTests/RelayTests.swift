import FoundationEssentials
import TestSupport
import Testing
import WeChatSimulator

/// What the built program makes of WeChat's answers, however odd, slow or hostile they are.
@Suite(.serialized) struct RelayTests {
    private static let refusal = #"{"errcode":40164,"errmsg":"203.0.113.66 rid: http://x.example/012345678"}"#
    private static let fileHeaders = [
        ["Content-Type: application/json", #"Content-disposition: attachment; filename="a.json""#],
        ["Content-Type: text/plain", "Content-Disposition: attachment"], ["Content-Type: application/octet-stream"],
    ]

    // MARK: The head

    @Test func aHeaderThatLooksLikeAStatusLineChangesNothing() async throws {
        try await Relay.with { relay in
            let body = String(repeating: "x", count: 700_000)
            for line in ["HTTP/1.1 -12: x", "HTTP/1.1 404: x", "HTTP/: x"] {
                try relay.wechat.answer("get", headers: ["X-Before: kept", line], body)
                let answer = try await relay.call("get")
                #expect(answer.hasPrefix("HTTP/1.1 200 OK\r\n"))
                #expect(answer.hasSuffix("\r\n\r\n" + body))
                #expect(answer.prefix(1000).contains("X-Before: kept"))
            }
        }
    }

    @Test func aHeadThatCannotBePassedOnIsNoAnswer() async throws {
        try await Relay.with { relay in
            let switching = "HTTP/1.1 101 Switching Protocols\r\n\r\n" + String(repeating: "x", count: 100_000)
            let crowded = "HTTP/1.1 200 OK\r\n" + String(repeating: "a:\n", count: 5000) + "\r\n{}"
            for reply in [switching, crowded] {
                try relay.wechat.answer("get", bytes: Array(reply.utf8))
                let status = try await relay.call("get").prefix(12)
                #expect(status == "HTTP/1.1 504")
            }
        }
    }

    @Test func reasonAndHeadersArriveAsTheyWereSent() async throws {
        try await Relay.with { relay in
            let nameInGBK: [UInt8] = [0xCE, 0xC4, 0xBC, 0xFE]
            let early = "HTTP/1.1 103 Early Hints\r\nX-Early: 1\r\n\r\n"
            let lines = "HTTP/1.1 403 Not Today\r\nX-Empty:\r\nx-twice: 1\r\nx-twice: 2\r\nX-Wxkeeper-Node: z\r\n"
            let head = Array("\(early)\(lines)X-Name: ".utf8) + nameInGBK
            try relay.wechat.answer("get", bytes: head + Array("\r\nContent-Length: 2\r\n\r\nno".utf8))
            let answer = try await relay.call("get")
            #expect(answer.hasPrefix("HTTP/1.1 403 Not Today\r\n"))
            #expect(answer.contains("X-Empty: \r\nx-twice: 1\r\nx-twice: 2\r\nX-Name: %CE%C4%BC%FE\r\n"))
            #expect(!answer.contains("X-Early"))
            #expect(!answer.contains("X-Wxkeeper-Node: z"))
        }
    }

    // MARK: Combining marks

    @Test func combiningMarksInADownloadCostLittle() async throws {
        try await Relay.with { relay in
            try relay.wechat.answer("get", #"{"a\#(hostileMarks)":1}"#)
            let before = try await relay.processorSeconds()
            for _ in 1...3 { _ = try await relay.call("get") }
            #expect(try await relay.processorSeconds() - before < 1.5)
        }
    }

    @Test func combiningMarksInATokenReplyCostLittle() async throws {
        try await Relay.with { relay in
            let key = "a" + hostileMarks
            try relay.wechat.answer("stable_token", #"{"\#(key)":1,"access_token":"second","expires_in":7200}"#)
            let check = try await relay.machine.run(
                "\(relay.variables) prlimit --cpu=3 wxkeeper check --live --config a.yaml"
            )
            #expect(check.ending == .exited(0))
        }
    }

    @Test func combiningMarksFromWhatIsNoNodeCostTheCommandsLittle() async throws {
        try await Relay.with { relay in
            try relay.wechat.answer("token", #"{"a\#(hostileMarks)":1}"#)
            let token = try await relay.machine.run(
                "WXKEEPER_KEY=\(clientKey) prlimit --cpu=3 wxkeeper token --url \(relay.wechat.url)"
            )
            #expect(token.errors.contains("unexpected response"))
        }
    }

    // MARK: Content and control

    @Test(arguments: fileHeaders) func aFileThatLooksLikeAnErrorIsOnlyPassedOn(headers: [String]) async throws {
        try await Relay.with { relay in
            for file in [Self.refusal, #"{"errcode":40001}"#] {
                try relay.wechat.answer("get", headers: headers, file)
                #expect(try await relay.call("get").hasSuffix(file))
            }
            #expect(relay.wechat.calls(of: "get") == 2)
            #expect(relay.wechat.calls(of: "get_api_domain_ip") == 0)
            #expect(try await !relay.read("/status").contains("203.0.113.66"))
            #expect(try await relay.read("/metrics").contains(#"path="/cgi-bin/media/get",errcode="0"} 2"#))
        }
    }

    @Test func aFileDoesNotClearAnAlarmAndTheAlarmHasNoLink() async throws {
        try await Relay.with { relay in
            try relay.wechat.answer("list", headers: ["Content-Type: text/plain"], Self.refusal)
            _ = try await relay.call("list")
            #expect(try await !relay.read("/status").contains("x.example"))
            try relay.wechat.answer("list", headers: Self.fileHeaders[0], #"{"errcode":0}"#)
            _ = try await relay.call("list")
            #expect(try await relay.read("/status").contains("203.0.113.66"))
        }
    }

    @Test func onlyThePlainWordsOfAnUnknownErrorReachOperators() async throws {
        try await Relay.with { relay in
            let errmsg = "odd fault, see http://x.example/ x.example <@all> [a](b) now."
            try relay.wechat.answer("stable_token", #"{"errcode":12345,"errmsg":"\#(errmsg)"}"#)
            let check = try await relay.machine.run("\(relay.variables) wxkeeper check --live --config a.yaml")
            #expect(check.errors.contains("odd fault see now (errcode 12345)"))
        }
    }

    // MARK: The spool

    @Test func parkedUploadsShareOneLimitAndAllGoThrough() async throws {
        try await Relay.with { relay in
            let (spooled, answered) = try await relay.parkUploads(8)
            #expect((40 << 20...100 << 20).contains(spooled))
            #expect(answered == 8)
            try await relay.node.waitFor("gateway.spool-full")
        }
    }

    @Test(.enabled { await canUnshare() }) func uploadsLeaveRoomOnASmallDisk() async throws {
        let mount = #"mkdir disk && mount -t tmpfs -o size=30m none disk && TMPDIR=disk exec "$@""#
        try await Relay.with(launcher: "unshare -Urm sh -c '\(mount)' sh") { relay in
            let (spooled, answered) = try await relay.parkUploads(1)
            #expect(spooled == 0)
            #expect(answered == 1)
        }
    }

    // MARK: Time

    @Test(arguments: ["mute=20", "deaf=20"]) func aSilentWeChatGets504AfterTheCallTimeout(silence: String) async throws
    {
        try await Relay.with(wechat: "call-timeout: 1s") { relay in
            try relay.wechat.answer("upload", "{}")
            let answer = try await relay.upload("upload?\(silence)")
            #expect(answer.hasPrefix("HTTP/1.1 504"))
            #expect(answer.contains("silent for 1s"))
        }
    }

    @Test func aCallerThatIsSlowDoesNotUseUpTheCallTimeout() async throws {
        try await Relay.with(wechat: "call-timeout: 2s") { relay in
            try relay.wechat.answer("upload", "{}")
            #expect(try await relay.parkUploads(1, seconds: 4).answered == 1)
        }
    }

    @Test(.enabled(if: isLongRun)) func byDefaultCallsOutlastFortySecondsOfSilenceAndAShutdown() async throws {
        try await Relay.with { relay in
            try relay.wechat.answer("upload", "{}")
            async let mute = relay.upload("upload?mute=40")
            async let deaf = relay.upload("upload?deaf=40")
            try await eventually("both calls") { relay.wechat.calls(of: "upload") == 2 }
            relay.node.send(.terminate)
            let answers = try await [mute, deaf]
            #expect(answers.allSatisfy { $0.hasSuffix("\r\n\r\n{}") }, "\(answers)")
        }
    }

    // MARK: A server of the app's own

    @Test func anAppWithItsOwnServerIsServedThereAndFollowsAReload() async throws {
        try await Machine.with { machine in
            let first = try await ScriptedWeChat(in: machine.sandbox)
            let second = try await ScriptedWeChat(in: machine.sandbox)
            func configure(_ server: ScriptedWeChat) throws {
                try server.answer("gettoken", #"{"errcode":0,"access_token":"private-token","expires_in":7200}"#)
                try server.answer("send", #"{"errcode":0}"#)
                let wecom = "kind: wecom, corpid: ww1, secret: { value: \(appSecret) }, base-url: '\(server.url)/'"
                try machine.configure("  - { appid: hr, \(wecom) }\n" + Relay.clients)
            }
            let send = "curl -s '\(machine.address)/cgi-bin/message/send?from_appid=hr&access_token=\(clientKey)'"
            try configure(first)
            try await machine.run("wxkeeper check --live --config a.yaml").checked()
            #expect(first.calls(of: "get_api_domain_ip") == 1)
            let node = try await machine.serve()
            try await machine.run(send)
            #expect(first.calls(of: "send") == 1)

            try configure(second)
            node.send(.hangUp)
            try await node.waitFor("code=reloaded")
            try await machine.run(send)
            #expect(second.calls(of: "send") == 1)
            #expect(machine.wechat.token(of: appid) != nil)
        }
    }

    @Test func aPrivateServerIsCheckedWithoutTheProxyEvenIfWeChatIsUnreachable() async throws {
        try await Machine.with { machine in
            let own = try await ScriptedWeChat(in: machine.sandbox)
            let app = "  - { appid: own, secret: { value: \(appSecret) }, base-url: '\(own.url)' }\n"
            try machine.configure(app + "wechat: { proxy: 'http://127.0.0.1:1' }")
            let check = try await machine.run("wxkeeper check --live --config a.yaml")
            #expect(check.ending == .exited(69))
            #expect(check.output.contains("✓ own"))
        }
    }
}

/// A running node in front of a `ScriptedWeChat`.
private struct Relay {
    static let clients = "clients: [{ id: bot, key: { value: \(clientKey) }, apps: all, can: [call, observe] }]\n"

    let machine: Machine
    let wechat: ScriptedWeChat
    let node: Child

    /// For other commands that should reach the same WeChat.
    var variables: String { "WXKEEPER_WECHAT_BASE_URL=\(wechat.url)" }

    /// - Parameter launcher: a command that replaces itself with its arguments.
    static func with(wechat keys: String = "", launcher: String = "", _ body: (Relay) async throws -> Void) async throws
    {
        try await Machine.with { machine in
            let wechat = try await ScriptedWeChat(in: machine.sandbox)
            try machine.configure(clients + "wechat: { watch: 0s, \(keys) }")
            let node = try await machine.serve(
                "WXKEEPER_WECHAT_BASE_URL=\(wechat.url) \(launcher) wxkeeper serve --inspectable --config a.yaml"
            )
            try await body(Relay(machine: machine, wechat: wechat, node: node))
        }
    }

    /// The head and the body of a node's answer; `more` continues curl's command line.
    func read(_ target: String, _ more: String = "") async throws -> String {
        let curl = "curl -si -H Expect: -H 'Authorization: Bearer \(clientKey)'"
        return try await machine.run("\(curl) '\(machine.address)\(target)' \(more)").output
    }

    func call(_ name: String, _ more: String = "") async throws -> String {
        try await read("/cgi-bin/media/\(name)", more)
    }

    /// Posts more than the buffers between caller and WeChat can hold.
    func upload(_ name: String) async throws -> String {
        try await machine.run("truncate -s 60M video")
        return try await call(name, "--data-binary @video")
    }

    /// Stops uploads of 19 MB just before their end, adds up the node's temporary files, and then lets them finish.
    func parkUploads(_ count: Int, seconds: Int = 2) async throws -> (spooled: Int, answered: Int) {
        try wechat.answer("upload", "{}")
        let script = """
            import glob, http.client, os, time
            uploads = [http.client.HTTPConnection("\(machine.address)") for _ in range(\(count))]
            for upload in uploads:
                upload.putrequest("POST", "/cgi-bin/media/upload?access_token=\(clientKey)")
                upload.putheader("Content-Length", (19 << 20) + 1)
                upload.endheaders(bytes(19 << 20))
            time.sleep(\(seconds))
            files = [file for file in glob.glob("/proc/\(node.processID)/fd/*") if os.path.isfile(file)]
            print(sum(os.stat(file).st_size for file in files if os.stat(file).st_nlink == 0))
            for upload in uploads: upload.send(b"x")
            print(sum(upload.getresponse().read() == b"{}" for upload in uploads))
            """
        let numbers = try await Finished(running: "python3", ["-c", script]).checked().split(separator: "\n")
        return try (#require(Int(numbers[0])), #require(Int(numbers[1])))
    }

    /// The processor time that the node has used.
    func processorSeconds() async throws -> Double {
        let ticks = try await machine.run("awk '{ printf $14 + $15 }' /proc/\(node.processID)/stat").checked()
        return try #require(Double(ticks)) / 100
    }
}
