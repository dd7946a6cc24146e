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
                ["wxunknown", "wxlisted"].map { "  - { appid: \($0), secret: { value: \(appSecret) } }\n" }.joined()
            )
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

    @Test(arguments: ["TIME", "ZREM", "ZREMRANGEBYSCORE", "LSET", "UNLINK", "EVAL", "EVALSHA", "SET"])
    func liveNamesACommandThatRedisHasRenamedOrDenied(command: String) async throws {
        let setups = [
            (["--rename-command", command, "HIDDEN"], "said: ERR [Uu]nknown"),
            (["--user", "default", "on", "nopass", "~*", "&*", "+@all", "-\(command)"], "said: (NOPERM|ERR)"),
        ]
        try await Machine.with { machine in
            for (arguments, reply) in setups {
                let redis = try await RedisServer(arguments, in: machine.sandbox)
                try machine.configure(app: "publish: [seed]", clusterSection(redis))
                let result = try await machine.run(check)
                #expect(result.ending == .exited(1))
                let ourWords = result.errors.prefix { $0 != ";" }
                #expect(ourWords.contains(command), "\(result.errors)")
                #expect(result.errors.contains(try Regex(reply)), "\(result.errors)")
                #expect(try await redis.run("KEYS", "*") == "")
            }
        }
    }

    @Test(arguments: [
        ("ERR This Redis command is not allowed from script", "in Lua scripts too"),
        ("ERR command 'TIME' not support for your account", "needs (TIME)"),
        ("ERR bad lua script for redis cluster", "single server or Sentinel"),
        ("ERR 4711: ask the vendor", "must allow Lua scripts"),
    ])
    func liveShowsWhatAManagedRedisSays(reply: String, advice: String) async throws {
        try await Machine.with { machine in
            let port = try machine.sandbox.port()
            let script = """
                import socket
                s = socket.create_server(("127.0.0.1", \(port))); print("bound")
                while True:
                    with s.accept()[0] as c:
                        while request := c.recv(99999):
                            c.send(b"-\(reply)\\r\\n" if b"EVAL" in request else b"+OK\\r\\n")
                """
            try machine.sandbox.write(script, to: "proxy.py")
            try await machine.start("python3 -u proxy.py").waitFor("bound")
            try machine.configure("cluster: { redis: 'redis://127.0.0.1:\(port)', secret: { value: \(clientKey) } }")
            let errors = try await machine.run(check).errors
            #expect(errors.contains("Redis said: \(reply)"))
            #expect(errors.contains(advice))
        }
    }

    @Test func liveNeverShowsAPasswordThatRedisQuotes() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(["--rename-command", "AUTH", "HIDDEN"], in: machine.sandbox)
            try machine.configure(clusterSection(redis).replacing("redis://", with: "redis://:hunter22@"))
            let errors = try await machine.run(check).errors
            #expect(errors.contains("Redis said: ERR unknown command"))
            #expect(!errors.contains("hunter22"))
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

    @Test(arguments: [("ww0123456789abcdef", ""), ("wx0f0f0f0f0f0f0f0f", "--kind wecom")])
    func aCorpIDGivesAWeComApplicationThatWorks(corpid: String, option: String) async throws {
        try await Machine.with { machine in
            machine.wechat.put(SimulatedApp(id: "hr", secret: appSecret, corporation: corpid))
            let options = "--appid \(corpid) \(option) --secret-file - --listen \(machine.address)"
            try await machine.run("echo \(appSecret) | wxkeeper init a \(options)").checked()
            #expect(try await machine.run("wxkeeper check --live --config a/wxkeeper.yaml").ending == .exited(0))
        }
    }

    @Test func aMiniProgramIsWrittenAsOneAndACorpIDNever() async throws {
        try await Machine.with { machine in
            let written = try await machine.run("\(initialize) a --kind mini-program && cat a/wxkeeper.yaml")
            #expect(written.output.contains("kind: mini-program"))
            #expect(
                try await machine.run("wxkeeper init b --appid ww1 --kind mini-program").errors.contains("use wecom")
            )
            let variables = "WXKEEPER_APPID=ww0123456789abcdef WXKEEPER_APPSECRET=\(appSecret)"
            #expect(try await machine.run("\(variables) wxkeeper check").errors.contains("kind: wecom"))
        }
    }

    @Test func aBadAnswerIsAskedForAgainAtOnce() async throws {
        try await Machine.with { machine in
            let script = """
                import os, pty
                child, terminal = pty.fork()
                if child == 0: os.execlp("wxkeeper", "wxkeeper", "init", "--id", "a", "--listen", "\(machine.address)")
                for prompt, *answers in [("AppID", "wx.1", "wx1"), ("Kind", "game", "mini-program"),
                                         ("AppSecret", "short", "\(appSecret)"),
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
                refused.errors.contains("Redis already has a cluster `prod` with another secret. Did you mean --join?")
            )
            #expect(try await machine.run("wxkeeper init b --join a --id a").ending == .exited(64))
            try await machine.run("wxkeeper init b --join a --id b --listen 127.0.0.1:\(port)").checked()
            #expect(try await machine.run("ls b").output == "appsecret\ncluster-secret\nwxkeeper.yaml\n")

            try await machine.serve("wxkeeper serve --config b/wxkeeper.yaml", on: port)
            // The leader refuses until it has seen the new node.
            try await eventually("the leader hands over") {
                let command = "wxkeeper step-down --key-file a/admin.key"
                return try await machine.run("\(command) || \(command) --url http://127.0.0.1:\(port)").output.contains(
                    "took over"
                )
            }
        }
    }
}
