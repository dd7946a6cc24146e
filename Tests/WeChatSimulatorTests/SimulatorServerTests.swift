import Basics
import CurlClient
import Testing
import WeChatSimulator

@Suite(.timeLimit(.minutes(3)))
struct SimulatorServerTests {
    @Test(arguments: [(SimulatedFault.Kind.resetBefore, false), (.resetAfter, true), (.truncated, true)])
    func aBrokenConnectionMayHideAnIssuedToken(kind: SimulatedFault.Kind, issues: Bool) async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(kind))
            await #expect(throws: CurlError.self) { try await wechat.send(classicPath) }
            #expect((wechat.token(of: "shop") != nil) == issues)
        }
    }

    @Test func aCallWithALostAnswerEndsWhenItsCallerLeaves() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            wechat.arm(SimulatedFault(.lostAnswer, times: 1))
            let caller = Task { try await wechat.send(classicPath) }
            while wechat.token(of: "shop") == nil { try await Task.sleep(for: .milliseconds(10)) }
            try await wechat.send(classicPath)
            caller.cancel()
            while wechat.calls[0].ending != .abandoned { try await Task.sleep(for: .milliseconds(10)) }
            try await wechat.send(classicPath)
            #expect(wechat.overlaps.map(\.second.sequence) == [2])
        }
    }

    @Test func mediaArrivesIntactBothWays() async throws {
        try await SimulatorServer.run(apps: apps) { wechat in
            try await wechat.send(classicPath)
            let query = "?sha256=1&media_id=200000&access_token=\(wechat.token(of: "shop") ?? "")"
            let picture = try await wechat.send("/cgi-bin/media/get" + query).body
            let digest = Crypto.sha256(SimulatedWeChat.picture(bytes: 200_000)).hex
            #expect(
                try await fields(of: wechat.send("/cgi-bin/media/upload" + query, picture).text)["sha256"] == digest
            )
        }
    }

    @Test func aNewConnectionCostsAnotherRoundTrip() async throws {
        try await SimulatorServer.run(apps: apps, latency: .milliseconds(200)) { wechat in
            let start = ContinuousClock.now
            try await wechat.send(classicPath)
            #expect(.now - start >= .milliseconds(400) && wechat.connections == 1)
        }
    }

    @Test func itIsControlledOverHTTP() async throws {
        try await SimulatorServer.run(apps: []) { wechat in
            try await wechat.send("/simulator/apps", #"{"appid":"shop","secret":"s","classic_per_day":1}"#.utf8)
            try await wechat.send("/simulator/fault", #"{"fault":"error","errcode":-1,"times":1}"#.utf8)
            for _ in 1...3 { try await wechat.send(classicPath) }
            #expect(wechat.calls.map(\.errcode) == [-1, nil, 45009])
            try await wechat.send("/simulator/revoke", #"{"appid":"shop"}"#.utf8)
            let verdict = try await wechat.send("/simulator/verify?access_token=\(wechat.token(of: "shop") ?? "")")
            #expect(verdict.text.hasPrefix(#"{"known":true,"alive":false"#))
            for body in ["[", "{}", #"{"fault":"x"}"#, #"{"fault":"hang","time":1}"#, #"{"fault":"hang","times":0}"#] {
                #expect(try await wechat.send("/simulator/fault", body.utf8).status == 400)
            }
        }
    }
}

extension SimulatorServer {
    @discardableResult
    fileprivate func send(_ target: String, _ body: some Collection<UInt8> = [UInt8]()) async throws -> CurlResponse {
        let request = try CurlRequest(HTTPURL(url + target), method: body.isEmpty ? "GET" : "POST", body: Array(body))
        return try await CurlClient.shared.send(request, timeout: .seconds(60))
    }
}
