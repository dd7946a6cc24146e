import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct CheckTests {
    let check = "wxkeeper check --live --config a.yaml"

    @Test func mistakesAreReportedWithTheirLines() async throws {
        try await Machine.with { machine in
            try machine.configure(app: "api: new", "clinets: []")
            for command in ["check", "serve"] {
                let result = try await machine.run("wxkeeper \(command) --config a.yaml")
                #expect(result.ending == .exited(78))
                #expect(result.errors.contains("a.yaml:3") && result.errors.contains("a.yaml:4"))
            }
            try machine.configure("clients：[]")
            #expect(try await machine.run("LANG=zh_CN.UTF-8 \(check)").errors.contains("全角"))
        }
    }

    @Test func liveNamesEachAppThatWeChatRefuses() async throws {
        try await Machine.with { machine in
            machine.wechat.put(SimulatedApp(id: appid, secret: "another-secret"))
            machine.wechat.put(SimulatedApp(id: "wxlisted", secret: appSecret, allowList: ["192.0.2.1"]))
            try machine.configure(
                ["wxunknown", "wxlisted"].map { "  - { appid: \($0), secret: { value: \(appSecret) } }\n" }.joined())
            let result = try await machine.run(check)
            #expect(result.ending == .exited(1))
            #expect(result.errors.contains(/商城 \(wx.*40125/))
            #expect(result.errors.contains(/wxunknown.*40013/))
            #expect(result.errors.contains(/wxlisted.*127\.0\.0\.1.*40164/))
            #expect(!result.errors.contains(appSecret))
        }
    }

    @Test func liveFindsWrongAddresses() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let cases: [(String, Int32, String)] = [
                ("LISTEN=127.0.0.1:\(machine.wechat.port)", 78, "already in use"),
                ("LISTEN=192.0.2.77:2130", 78, "not an address of this machine"),
                ("WECHAT_BASE_URL=http://\(machine.address)", 69, "WeChat"),
            ]
            for (variable, status, words) in cases {
                let result = try await machine.run("WXKEEPER_\(variable) \(check)")
                #expect(result.ending == .exited(status) && result.errors.contains(words), "\(result)")
            }
        }
    }

    @Test func liveLeavesARunningClusterAloneAndNoticesAnotherSecret() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(app: "api: classic", clusterSection(redis))
            try await machine.serve()
            let rotations = machine.wechat.calls.count(where: \.isRotating)
            try await machine.run(check).checked()

            try machine.configure(clusterSection(redis, secret: "not-the-secret-of-this-cluster"))
            let result = try await machine.run(check)
            #expect(result.ending == .exited(78) && result.errors.contains("another secret"))
            #expect(machine.wechat.calls.count(where: \.isRotating) == rotations)
            #expect(try await redis.run("KEYS", "*check*") == "")
        }
    }
}

@Suite(.serialized) struct InitTests {
    let initialize = "echo \(appSecret) | wxkeeper init --appid \(appid) --secret-file -"

    @Test func thePrintedCommandsWorkAndNothingIsOverwritten() async throws {
        try await Machine.with { machine in
            let printed = try await machine.run("\(initialize) --listen \(machine.address) 'my node'").checked()
            #expect(try await machine.run("stat -c %a my*/* | uniq").output == "600\n")
            #expect(try await machine.run("\(initialize) 'my node'").ending == .exited(64))
            let commands = printed.matches(of: /\n  (wxkeeper .*)/).map { String($0.1) }
            #expect(commands.count == 4)
            for command in commands {
                if command.contains("serve") {
                    try await machine.serve(command)
                } else {
                    try await machine.run(command).checked()
                }
            }
        }
    }

    @Test func aBadAnswerIsAskedForAgainAtOnce() async throws {
        try await Machine.with { machine in
            let script = """
                import os, pty
                child, terminal = pty.fork()
                if child == 0: os.execlp("wxkeeper", "wxkeeper", "init", "--id", "a", "--listen", "\(machine.address)")
                for prompt, *answers in [("AppID", "wx.1", "wx1"), ("AppSecret", "short", "\(appSecret)"),
                                         ("App name", "x" * 65, "shop"), ("Redis URL", "http://a", "")]:
                    for answer in answers:
                        shown = b""
                        while not shown.endswith(b": "): shown += os.read(terminal, 1)
                        assert prompt.encode() in shown, shown
                        os.write(terminal, answer.encode() + b"\\n")
                assert os.wait()[1] == 0
                """
            try await machine.run("python3 -c '\(script)'").checked()
        }
    }

    @Test func aSecondNodeIsToldToJoinAndCanThenTakeOver() async throws {
        try await Machine.with { machine in
            let (redis, port) = (try await RedisServer(in: machine.sandbox), try machine.sandbox.port())
            try await machine.run("\(initialize) a --id a --listen \(machine.address) --redis \(redis.url)").checked()
            try await machine.serve("wxkeeper serve --config a/wxkeeper.yaml")

            let refused = try await machine.run("\(initialize) b --redis \(redis.url)")
            #expect(
                refused.errors.contains("Redis already has a cluster `prod` with another secret. Did you mean --join?"))
            #expect(try await machine.run("wxkeeper init b --join a --id a").ending == .exited(64))
            try await machine.run("wxkeeper init b --join a --id b --listen 127.0.0.1:\(port)").checked()
            #expect(try await machine.run("ls b").output == "appsecret\ncluster-secret\nwxkeeper.yaml\n")

            try await machine.serve("wxkeeper serve --config b/wxkeeper.yaml", on: port)
            // The leader refuses until it has seen the new node.
            try await eventually("the leader hands over") {
                let command = "wxkeeper step-down --key-file a/admin.key"
                return try await machine.run("\(command) || \(command) --url http://127.0.0.1:\(port)").output.contains(
                    "took over")
            }
        }
    }
}
