import Basics
import CurlClient
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled, .timeLimit(.minutes(3)))
struct SimulatorServerTests {
    @Test(arguments: [(SimulatedFault.Kind.resetBefore, false), (.resetAfter, true), (.truncated, true)])
    func `a broken connection may hide an issued token`(kind: SimulatedFault.Kind, issuesToken: Bool) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(kind))

            await #expect(throws: CurlError.self) { try await wechat.get(classicPath) }
            let hasToken = wechat.token(of: "shop") != nil
            #expect(hasToken == issuesToken)
        }
    }

    @Test func `a call whose response is lost ends when the client disconnects`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(.lostResponse, times: 1))
            let firstCaller = Task { try await wechat.get(classicPath) }
            while wechat.token(of: "shop") == nil {
                try await Task.sleep(for: .milliseconds(10))
            }
            try await wechat.get(classicPath)

            firstCaller.cancel()
            while wechat.calls[0].ending != .abandoned {
                try await Task.sleep(for: .milliseconds(10))
            }
            try await wechat.get(classicPath)

            #expect(wechat.overlaps.map(\.second.sequence) == [2])
        }
    }

    @Test(arguments: ["/sns/jscode2session", "/cgi-bin/media/upload", "/cgi-bin/media/get"])
    func `logins and media calls label their JSON as plain text`(path: String) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            let response = try await wechat.get(path)
            #expect(response.header("Content-Type") == "text/plain")
        }
    }

    @Test func `media arrives intact both ways`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            try await wechat.get(classicPath)
            let token = try #require(wechat.token(of: "shop"))

            let download = try await wechat.get("/cgi-bin/media/get?media_id=200000&access_token=\(token)")
            let upload = try await wechat.post("/cgi-bin/media/upload?sha256=1&access_token=\(token)", download.body)

            let expectedDigest = Crypto.sha256(SimulatedPicture.bytes(count: 200_000)).hex
            #expect(fields(of: upload.text)["sha256"] == expectedDigest)
        }
    }

    @Test(arguments: [("stable_token", 412), ("webhook/send?key=k", 200)])
    func `WeChat rejects a chunked POST, but WeCom does not`(path: String, status: Int) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            var request = try CurlRequest(HTTPURL("\(wechat.url)/cgi-bin/\(path)"), method: "POST")
            request.remainder = .unknown

            let stream = try await CurlClient.shared.open(request, before: .now + .seconds(60))
            _ = await stream.write(Array("{}".utf8), isLast: true)

            #expect(try await stream.read(atLeast: 1000).status == status)
        }
    }

    @Test func `a new connection costs another round trip`() async throws {
        try await SimulatorServer.run(apps: apps, latency: .milliseconds(200)) { wechat in
            let start = ContinuousClock.now
            try await wechat.get(classicPath)

            #expect(.now - start >= .milliseconds(400))
            #expect(wechat.connections == 1)
        }
    }

    @Test func `an unknown path at the root or in WeCom gets an empty 404`() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            try await wechat.get("/cgi-bin/gettoken?corpid=corp&corpsecret=d")
            let token = try #require(wechat.token(of: "desk"))

            for target in ["/unknown", "/cgi-bin/unknown?access_token=\(token)"] {
                let response = try await wechat.get(target)
                #expect(response.status == 404)
                #expect(response.body.isEmpty)
            }
        }
    }

    @Test func `the simulator can be controlled over HTTP`() async throws {
        try await SimulatorServer.run(apps: []) { wechat in
            try await wechat.post("/simulator/apps", #"{"appid":"shop","secret":"s","classic_per_day":1}"#.utf8)
            try await wechat.post("/simulator/fault", #"{"fault":"error","errcode":-1,"times":1}"#.utf8)
            for _ in 1...3 {
                try await wechat.get(classicPath)
            }
            #expect(wechat.calls.map(\.errcode) == [-1, nil, 45009])

            try await wechat.post("/simulator/revoke", #"{"appid":"shop"}"#.utf8)
            let token = try #require(wechat.token(of: "shop"))
            let response = try await wechat.get("/simulator/verify?access_token=\(token)")
            #expect(response.text.hasPrefix(#"{"known":true,"alive":false"#))
        }
    }

    @Test(arguments: ["[", "{}", #"{"fault":"x"}"#, #"{"fault":"hang","time":1}"#, #"{"fault":"hang","times":0}"#])
    func `a malformed fault is rejected`(body: String) async throws {
        try await SimulatorServer.run(apps: []) { wechat in
            let response = try await wechat.post("/simulator/fault", body.utf8)
            #expect(response.status == 400)
        }
    }
}

extension SimulatorServer {
    @discardableResult
    fileprivate func get(_ target: String) async throws -> CurlResponse {
        let request = try CurlRequest(HTTPURL(url + target))
        return try await CurlClient.shared.send(request, timeout: .seconds(60))
    }

    @discardableResult
    fileprivate func post(_ target: String, _ body: some Collection<UInt8>) async throws -> CurlResponse {
        let request = try CurlRequest(HTTPURL(url + target), method: "POST", body: Array(body))
        return try await CurlClient.shared.send(request, timeout: .seconds(60))
    }
}
