import FoundationEssentials
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled, .serialized) struct ServeTests {
    // MARK: Startup

    @Test func `a node configured by environment variables serves a token and keeps it after a crash`() async throws {
        try await Machine.with { machine in
            let command = """
                WXKEEPER_APPID=\(appid) WXKEEPER_APPSECRET=\(appSecret) WXKEEPER_API=classic \
                WXKEEPER_LISTEN=\(machine.address) WXKEEPER_STATE="it's here" wxkeeper serve
                """
            let node = try await machine.serve(command)
            try await node.waitFor("curl")
            let printedCurl = String(try #require(node.output.firstMatch(of: /curl .*/)).output)
            let token = try #require(machine.wechat.token(of: appid))

            #expect(try await machine.run(printedCurl).output.contains(token))
            #expect(try await machine.run("stat -c %a it*/client.key it*/").output == "600\n700\n")
            for secret in ["wxk_", appSecret, token] {
                #expect(!node.output.contains(secret))
            }

            await node.kill()
            try await machine.serve(command)
            #expect(try await machine.run(printedCurl).output.contains(token))
        }
    }

    @Test func `the status says so if Redis denies WAIT`() async throws {
        try await Machine.with { machine in
            let redis = try await RedisCluster(slotOf: "{prod}", replicas: 0, in: machine.sandbox)
            try await redis.master().run("ACL", "SETUSER", "default", "-wait")
            let cluster = "cluster: { name: prod, redis: '\(redis.url)', secret: { value: the-cluster-secret } }\n"
            try machine.configure(app: "api: classic", cluster + observerSection)

            try await machine.start()

            try await machine.waitUntil("WXKEEPER_KEY=\(clientKey) wxkeeper status", prints: "permission for WAIT")
        }
    }

    @Test func `a node that cannot listen never calls WeChat`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let taken = "127.0.0.1:\(machine.wechat.port)"

            let result = try await machine.run("WXKEEPER_LISTEN=\(taken) wxkeeper serve --config a.yaml")

            #expect(result.errors.contains("cannot listen on \(taken): address already in use"))
            #expect(result.errors.contains("node.listen (WXKEEPER_LISTEN)"))
            #expect(!result.errors.contains("took-lease"))
            #expect(machine.wechat.calls.isEmpty)
        }
    }

    @Test func `a node exits without draining if its port is taken during startup`() async throws {
        try await Machine.with { machine in
            // This fake Redis never responds, and binds the node's port as soon as the node connects.
            let redisPort = try machine.sandbox.port()
            try await machine.start("take_port_during_startup.py \(redisPort) \(machine.port)").waitFor("bound")
            let cluster = "cluster: { redis: 'redis://127.0.0.1:\(redisPort)', secret: { value: \(clientKey) } }"
            try machine.configure(drain: "5m", cluster)

            let node = try await machine.start()

            #expect(try await node.ended() == .exited(1))
        }
    }

    @Test func `a node that cannot reach WeChat logs the error and shuts down cleanly`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.start(
                "WXKEEPER_WECHAT_BASE_URL=http://127.0.0.1:1 wxkeeper serve --config a.yaml"
            )
            try await node.waitFor("cannot reach WeChat")

            node.send(.terminate)

            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test func `a sandbox that blocks clone3 causes a one-line error`() async throws {
        try await Machine.with { machine in
            try await machine.sandbox.compileLibrary("deny_clone.c")

            let result = try await machine.run("LD_PRELOAD=./deny_clone.so wxkeeper version")

            #expect(result.terminationStatus == .exited(1))
            #expect(result.errors.wholeMatch(of: /.*Docker.*20\.10\.10.*\n/) != nil)
        }
    }

    @Test func `the node raises its file descriptor limit and disables core dumps`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve("prlimit --nofile=256:1024 wxkeeper serve --config a.yaml")

            let limits = try await machine.run("cat /proc/\(node.processID)/limits").output

            #expect(limits.contains(/open files +1024\s/))
            #expect(limits.contains(/core file size +0 +0\s/))
        }
    }

    // MARK: The generated key

    @Test func `the generated key can be used for user logins`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve("WXKEEPER_STATE=state wxkeeper serve --config a.yaml")
            let code = machine.wechat.issueCode(for: appid)
            let query = "appid=\(appid)&secret=$(cat state/client.key)&grant_type=authorization_code&js_code=\(code)"

            let login = try await machine.run("curl -s \"http://\(machine.address)/sns/jscode2session?\(query)\"")

            #expect(login.output.contains("session_key"))
        }
    }

    @Test(arguments: ["check", "reload"])
    func `a first client causes a warning about both generated keys`(command: String) async throws {
        try await Machine.with { machine in
            let line = "wxkeeper \(command) --config a.yaml"
            try machine.configure()
            try await machine.serve()
            #expect(try await !machine.run(line).errors.contains("no longer works"))

            try machine.configure(clientSection)
            let result = try await machine.run(line)

            #expect(result.terminationStatus == .exited(0))
            #expect(result.errors.contains("client.key no longer works"))
            #expect(result.errors.contains("admin.key no longer works"))
        }
    }

    @Test func `a node warns at startup if a file and one key variable disable the other key`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.run("mkdir state && echo a-generated-admin-key >state/admin.key").checked()

            let variables = "WXKEEPER_STATE=state WXKEEPER_CLIENT_KEY=\(clientKey)"
            let node = try await machine.serve("\(variables) wxkeeper serve --config a.yaml")

            try await node.waitFor("admin.key no longer works")
        }
    }

    @Test func `the generated key still works after adding a cluster`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve().kill()

            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(clusterSection(redis))
            try await machine.serve()

            try await machine.run("wxkeeper token").checked()
        }
    }

    /// The guide recommends reusing the node's secret for the cluster.
    ///
    /// With a new secret, only the original node can verify old passes.
    @Test(arguments: ["mv state/secret cluster-secret", "openssl rand -hex 32 > cluster-secret"])
    func `a pass still works after adding a cluster`(secretCommand: String) async throws {
        try await Machine.with { machine in
            let serve = "WXKEEPER_STATE=state wxkeeper serve --config a.yaml"
            let api = "http://\(machine.address)/cgi-bin"
            let client = clientSection.replacing("read", with: "call")
            try machine.configure(client)
            let singleNode = try await machine.serve(serve)
            let tokenURL = "\(api)/token?grant_type=client_credential&appid=\(appid)&secret=\(clientKey)"
            let reply = try await machine.run("curl -s '\(tokenURL)'").output
            let pass = try #require(reply.firstMatch(of: /wxp_\w+/)).output
            await singleNode.kill()

            try await machine.run("umask 077 && \(secretCommand)").checked()
            let redis = try await RedisServer(in: machine.sandbox)
            let cluster = "cluster: { name: prod, redis: '\(redis.url)', secret: { file: cluster-secret } }"
            try machine.configure(client + cluster)
            try await machine.serve(serve)

            let call = try await machine.run("curl -s '\(api)/get_api_domain_ip?access_token=\(pass)'")
            #expect(call.output.contains("ip_list"))
        }
    }

    // MARK: Logging

    @Test(arguments: ["text", "json"])
    func `log timestamps include the date and time zone`(format: String) async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            let node = try await machine.serve("TZ=CST-8 wxkeeper serve --config a.yaml --log-format \(format)")
            node.send(.hangUp)
            try await node.waitFor(format == "json" ? #""audit":true"# : "audit=true")
            await node.kill()

            for line in node.output.split(separator: "\n") {
                let time = try time(of: line, format: format)
                let date = try Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(time)
                #expect(time.hasSuffix("+08:00"))
                #expect(abs(date.timeIntervalSinceNow) < 3600)
            }
        }
    }

    private func time(of line: Substring, format: String) throws -> String {
        struct Entry: Decodable {
            let time: String
        }

        guard format == "json" else { return String(line.prefix { $0 != " " }) }
        return try JSONDecoder().decode(Entry.self, from: Data(line.utf8)).time
    }

    @Test func `a blocked log pipe does not block requests or shutdown`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve("with_blocked_log.sh wxkeeper serve --config a.yaml")

            node.send(.terminate)

            #expect(try await node.ended() == .exited(0))
        }
    }

    // MARK: systemd

    @Test func `the node sends ready, watchdog and stopping notifications`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let systemd = try await machine.start("notify_socket.py")
            try await systemd.waitFor("bound")

            let variables = "NOTIFY_SOCKET=notify WATCHDOG_USEC=3000000"
            let node = try await machine.start("\(variables) wxkeeper serve --config a.yaml")
            try await systemd.waitFor("READY=1")
            try await systemd.waitFor("WATCHDOG=1")

            node.send(.terminate)
            try await systemd.waitFor("STOPPING=1")
        }
    }

    @Test func `the release command frees only the node's own lease`() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(clusterSection(redis))
            try await machine.serve().kill()
            // The command must work despite an error in another section.
            try machine.configure(app: "api: mistaken", clusterSection(redis))
            let release = "wxkeeper release --config a.yaml"

            try await machine.run("WXKEEPER_NODE_ID=b \(release)").checked()
            #expect(try await redis.run("HGET", "wxkeeper:{prod}:lease", "holder") != "")

            try await machine.run("WXKEEPER_NODE_ID=a \(release)").checked()
            #expect(try await redis.run("HGET", "wxkeeper:{prod}:lease", "holder") == "")

            await redis.stop()
            #expect(try await machine.run(release).terminationStatus == .exited(69))
        }
    }
}
