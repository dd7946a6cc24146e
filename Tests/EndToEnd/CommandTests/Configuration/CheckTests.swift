import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled, .serialized) struct CheckTests {
    private let liveCheck = "wxkeeper check --live --config a.yaml"

    @Test(arguments: ["check", "serve"]) func `errors include line numbers`(command: String) async throws {
        try await Machine.with { machine in
            try machine.configure(app: "api: new", "clinets: []")

            let result = try await machine.run("wxkeeper \(command) --config a.yaml")

            #expect(result.terminationStatus == .exited(78))
            #expect(result.errors.contains("a.yaml:3"))
            #expect(result.errors.contains("a.yaml:4"))
        }
    }

    @Test func `a live check fails if WeChat is too slow for the node`() async throws {
        try await Machine.with { machine in
            try machine.configure("wechat: { timeout: 100ms }")
            machine.wechat.arm(SimulatedFault(.delay, delayBefore: .seconds(1)))

            #expect(try await machine.run(liveCheck).terminationStatus == .exited(69))
        }
    }

    @Test(.enabled("needs user namespaces") { await canUnshare() })
    func `a small volume is reported with the space that it needs`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let volume = "SIZE=100m FOLDER=state WXKEEPER_STATE=state"

            let result = try await machine.run("\(volume) PROGRAM=wxkeeper with_small_disk.sh check --config a.yaml")

            #expect(result.terminationStatus == .exited(0))
            #expect(result.errors.contains(/less than 128 MB free.*node\.state/))
        }
    }

    @Test func `errors are localized`() async throws {
        try await Machine.with { machine in
            try machine.configure("clients：[]")

            let result = try await machine.run("LANG=zh_CN.UTF-8 \(liveCheck)")

            #expect(result.errors.contains("全角"))
        }
    }

    @Test func `a live check lists each app that WeChat rejects`() async throws {
        try await Machine.with { machine in
            machine.wechat.put(SimulatedApp(id: appid, secret: "another-secret"))
            machine.wechat.put(SimulatedApp(id: "wxlisted", secret: appSecret, allowList: ["192.0.2.1"]))
            let extraApps = """
                  - { appid: wxunknown, secret: { value: \(appSecret) } }
                  - { appid: wxlisted, secret: { value: \(appSecret) } }
                """
            try machine.configure(extraApps)

            let result = try await machine.run(liveCheck)

            #expect(result.terminationStatus == .exited(1))
            #expect(result.errors.contains(/商城 \(wx.*40125/))
            #expect(result.errors.contains(/wxunknown.*40013/))
            #expect(result.errors.contains(/wxlisted.*127\.0\.0\.1.*40164/))
            #expect(!result.errors.contains(appSecret))
        }
    }

    @Test func `a live check tests WeChat even if WeCom is unreachable`() async throws {
        try await Machine.with { machine in
            let yaml = """
                node: { listen: "\(machine.address)" }
                wechat: { wecom-url: 'http://127.0.0.1:1' }
                apps:
                  - { appid: hr, kind: wecom, corpid: ww1, secret: { value: \(appSecret) } }
                  - { appid: \(appid), secret: { value: \(appSecret) } }
                """
            try machine.sandbox.write(yaml, to: "a.yaml")

            let result = try await machine.run(liveCheck)

            #expect(result.terminationStatus == .exited(69))
            #expect(result.output.contains("✓ \(appid)"))
        }
    }

    @Test func `a live check detects wrong addresses`() async throws {
        try await Machine.with { machine in
            try machine.configure()

            let taken = try await machine.run("WXKEEPER_LISTEN=127.0.0.1:\(machine.wechat.port) \(liveCheck)")
            #expect(taken.terminationStatus == .exited(78))
            #expect(taken.errors.contains("already in use"))

            let foreign = try await machine.run("WXKEEPER_LISTEN=192.0.2.77:2130 \(liveCheck)")
            #expect(foreign.terminationStatus == .exited(78))
            #expect(foreign.errors.contains("not an address of this machine"))

            let noWeChat = try await machine.run("WXKEEPER_WECHAT_BASE_URL=http://\(machine.address) \(liveCheck)")
            #expect(noWeChat.terminationStatus == .exited(69))
            #expect(noWeChat.errors.contains("WeChat"))
        }
    }

    @Test(arguments: [
        ("https", 407, "the proxy rejected the login"), ("http", 407, "the proxy rejected the login"),
        ("https", 403, "the proxy did not connect to WeChat (HTTP 403)"),
    ])
    func `a live check names the proxy that rejects it`(scheme: String, status: Int, text: String) async throws {
        try await Machine.with { machine in
            let port = try machine.sandbox.port()
            try await machine.start("rejecting_proxy.py \(port) \(status)").waitFor("bound")
            try machine.configure("wechat: { proxy: 'http://me:hunter22@127.0.0.1:\(port)' }")

            let errors = try await machine.run("WXKEEPER_WECHAT_BASE_URL=\(scheme)://127.0.0.1:1 \(liveCheck)").errors

            #expect(errors.contains(text))
            #expect(!errors.contains("DNS"))
        }
    }

    @Test func `the check command fails on a file system that rejects SQLite's locks`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.sandbox.compileLibrary("deny_locks.c")
            let files = try await machine.run("ls -A").output

            let result = try await machine.run("LD_PRELOAD=./deny_locks.so wxkeeper check --config a.yaml")

            #expect(result.terminationStatus == .exited(78))
            #expect(result.errors.contains(/node.state.*database is locked.*SMB/))
            #expect(try await machine.run("ls -A").output == files)
        }
    }

    @Test(arguments: ["check", "serve"]) func `a disk error includes its cause`(command: String) async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            try await machine.run("mkdir -p state/inbox.sqlite state/state.lock").checked()

            let result = try await machine.run("WXKEEPER_STATE=state wxkeeper \(command) --config a.yaml")

            #expect((result.output + result.errors).contains("Is a directory"))
        }
    }

    // MARK: Redis

    private static let requiredCommands = [
        "TIME", "ZREM", "ZREMRANGEBYSCORE", "LSET", "UNLINK", "EVAL", "EVALSHA", "SET",
    ]

    @Test(arguments: requiredCommands)
    func `a live check reports a renamed Redis command`(command: String) async throws {
        let arguments = ["--rename-command", command, "HIDDEN"]
        try await expectFailure(naming: command, redisArguments: arguments, reply: /replied: ERR [Uu]nknown/)
    }

    @Test(arguments: requiredCommands)
    func `a live check reports a denied Redis command`(command: String) async throws {
        let arguments = ["--user", "default", "on", "nopass", "~*", "&*", "+@all", "-\(command)"]
        try await expectFailure(naming: command, redisArguments: arguments, reply: /replied: (?:NOPERM|ERR)/)
    }

    private func expectFailure(naming command: String, redisArguments: [String], reply: Regex<Substring>) async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(redisArguments, in: machine.sandbox)
            try machine.configure(app: "publish: [wch]", clusterSection(redis))

            let result = try await machine.run(liveCheck)

            let summary = result.errors.prefix { $0 != ";" }
            #expect(result.terminationStatus == .exited(1))
            #expect(summary.contains(command), "\(result.errors)")
            #expect(result.errors.contains(reply), "\(result.errors)")
            #expect(try await redis.run("KEYS", "*") == "")
        }
    }

    @Test(arguments: [
        ("ERR This Redis command is not allowed from script", "including in Lua scripts"),
        ("ERR command 'TIME' not support for your account", "needs (TIME)"),
        ("ERR bad lua script for redis cluster", "script_check_enable to 0"),
        ("ERR 4711: ask the vendor", "must allow Lua scripts"),
    ])
    func `a live check shows the error from a managed Redis`(reply: String, advice: String) async throws {
        try await Machine.with { machine in
            let port = try machine.sandbox.port()
            try await machine.start(#"restricted_redis.py \#(port) "\#(reply)""#).waitFor("bound")
            try machine.configure("cluster: { redis: 'redis://127.0.0.1:\(port)', secret: { value: \(clientKey) } }")

            let errors = try await machine.run(liveCheck).errors

            #expect(errors.contains("Redis replied: \(reply)"))
            #expect(errors.contains(advice))
        }
    }

    @Test func `a live check does not blame the password if only SENTINEL MASTER is rejected`() async throws {
        try await Machine.with { machine in
            let port = try machine.sandbox.port()
            try await machine.start("imitated_sentinel.py \(port)").waitFor("bound")
            let url = "redis+sentinel://127.0.0.1:\(port)/main"
            try machine.configure("cluster: { redis: '\(url)', secret: { value: \(clientKey) } }")

            let errors = try await machine.run(liveCheck).errors

            #expect(errors.contains("SENTINEL MASTER is not allowed"), "\(errors)")
            #expect(errors.contains("use redis:// with the instance's own address"))
            #expect(!errors.contains("credentials"))
        }
    }

    @Test(arguments: ["redis", "rediss"])
    func `a live check suggests that the Redis port expects the other scheme`(scheme: String) async throws {
        try await Machine.with { machine in
            let certificate = try await Certificate.make(in: machine.sandbox)
            let tlsPort = try machine.sandbox.port()
            let redis = try await RedisServer(
                settings: certificate.redisSettings(tlsPort: tlsPort),
                in: machine.sandbox
            )
            let wrongPort = scheme == "redis" ? tlsPort : redis.port
            let url = "\(scheme)://127.0.0.1:\(wrongPort)"
            try machine.configure("cluster: { redis: '\(url)', secret: { value: \(clientKey) } }")

            let errors = try await machine.run(liveCheck).errors

            #expect(errors.contains("check the firewall, the latency, and whether the port expects rediss://"))
            #expect(!errors.contains("errno"))
        }
    }

    @Test(arguments: [(0, 0, "round trip"), (150, 0, "under 100 ms"), (550, 69, "below 500 ms")])
    func `a live check judges the round trip to Redis`(milliseconds: Int, status: Int32, text: String) async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            let relay = try await TCPRelay(to: redis.port, in: machine.sandbox)
            relay.slowDown(toRoundTrip: .milliseconds(milliseconds))
            try machine.configure(clusterSection(redis).replacing(":\(redis.port)", with: ":\(relay.port)"))

            let result = try await machine.run(liveCheck)

            #expect(result.terminationStatus == .exited(status))
            #expect((result.output + result.errors).contains(text))
        }
    }

    @Test func `a live check redacts a password that Redis echoes`() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(["--rename-command", "AUTH", "HIDDEN"], in: machine.sandbox)
            try machine.configure(clusterSection(redis).replacing("redis://", with: "redis://:hunter22@"))

            let errors = try await machine.run(liveCheck).errors

            #expect(errors.contains("Redis replied: ERR unknown command"))
            #expect(!errors.contains("hunter22"))
        }
    }

    @Test func `a live check detects a wrong secret without affecting a running cluster`() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(app: "api: classic", clusterSection(redis))
            try await machine.serve()
            let rotations = machine.wechat.calls.count(where: \.isRotating)

            try await machine.run(liveCheck).checked()
            try machine.configure(clusterSection(redis, secret: "not-the-secret-of-this-cluster"))
            let result = try await machine.run(liveCheck)

            #expect(result.terminationStatus == .exited(78))
            #expect(result.errors.contains("a different secret"))
            #expect(machine.wechat.calls.count(where: \.isRotating) == rotations)
            #expect(try await redis.run("KEYS", "*check*") == "")
        }
    }
}
