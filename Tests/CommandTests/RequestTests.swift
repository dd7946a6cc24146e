import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct RequestTests {
    @Test func commandsDoWhatThePathsDo() async throws {
        try await Machine.with { machine in
            try machine.configure(app: "tickets: [jsapi]")
            try await machine.serve()
            let token = try #require(machine.wechat.token(of: appid))
            #expect(try await machine.run("wxkeeper token \(appid)").output == token + "\n")
            #expect(try await machine.run("wxkeeper token --json").output.contains(#""access_token":"\#(token)""#))
            #expect(try await machine.run("wxkeeper token >/dev/full").ending == .exited(1))
            try await eventually("the ticket is printed") {
                machine.wechat.isAlive(String(try await machine.run("wxkeeper ticket \(appid)").output.dropLast()))
            }
            for command in ["status", "history"] {
                try await eventually("\(command) names the app") {
                    try await machine.run("wxkeeper \(command)").checked().contains("商城 (\(appid))")
                }
            }
            try await machine.run("echo an-older-token | wxkeeper refresh \(appid) --stale -").checked()
            #expect(machine.wechat.token(of: appid) == token)
            try await eventually("the order is carried out", every: .milliseconds(500)) {
                try await machine.run("wxkeeper refresh \(appid)").output.contains(/new(er)? token/)
            }
            #expect(machine.wechat.token(of: appid) != token)
        }
    }

    @Test func refreshSaysSoWhenWeComReturnsTheSameToken() async throws {
        try await Machine.with { machine in
            machine.wechat.put(SimulatedApp(id: appid, secret: appSecret, corporation: "ww1"))
            try machine.configure(app: "kind: wecom, corpid: ww1")
            try await machine.serve()
            let output = try await machine.run("wxkeeper refresh \(appid)").checked()
            #expect(output.hasPrefix("WeChat returned the same token"))
        }
    }

    @Test func statusBeginsWithTheProblemInTheLanguageOfTheLocale() async throws {
        try await Machine.with { machine in
            machine.wechat.put(SimulatedApp(id: appid, secret: "another-secret"))
            try machine.configure()
            try await machine.start().waitUntil("the status shows WeChat's refusal") {
                let status = try await machine.run("LANG=zh_CN.UTF-8 wxkeeper status").output
                return status.hasPrefix("故障：") && status.contains("（errcode 40125") && status.contains("处理方法：")
            }
            #expect(try await machine.run("LC_ALL=C LANG=zh_CN.UTF-8 wxkeeper status").output.hasPrefix("PROBLEM"))
        }
    }

    @Test func keygenPrintsAKeyAndAnEntryThatWorkTogether() async throws {
        try await Machine.with { machine in
            let parts = try await machine.run("wxkeeper keygen --id shop").checked().split(separator: "\n\n")
            try #require(parts.count == 4)
            try machine.configure("clients:\n\(parts[3])")
            try await machine.serve()
            try await machine.run("WXKEEPER_KEY=\(parts[1]) wxkeeper token").checked()
        }
    }

    @Test(arguments: [
        ("version --json", 0), ("serve --help", 0), ("serve", 78), ("serve --event-loops 0", 64), ("health", 69),
        ("token", 64),
        ("token --key-file \(clientKey)", 64), ("keygen --id 'a b'", 64), ("init", 64), ("simulate", 64),
        ("init --redis redis://:\(clientKey)@localhost", 64), ("health --url ftp://localhost", 64),
    ])
    func exitCodesFollowTheContractAndNoSecretIsEchoed(arguments: String, status: Int) async throws {
        try await Machine.with { machine in
            let result = try await machine.run("wxkeeper \(arguments)")
            #expect(result.ending == .exited(Int32(status)))
            #expect(result.errors.isEmpty == (status == 0) && !result.errors.contains(clientKey))
        }
    }
}
