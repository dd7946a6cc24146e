import FoundationEssentials
import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct ServeTests {
    @Test func oneLineGivesATokenAndTheSameOneAfterKill9() async throws {
        try await Machine.with { machine in
            let line =
                "WXKEEPER_APPID=\(appid) WXKEEPER_APPSECRET=\(appSecret) WXKEEPER_API=classic "
                + "WXKEEPER_LISTEN=\(machine.address) WXKEEPER_STATE=\"it's here\" wxkeeper serve"
            let node = try await machine.serve(line)
            try await node.waitFor("curl")
            let curl = String(try #require(node.output.firstMatch(of: /curl .*/)).0)
            let token = try #require(machine.wechat.token(of: appid))
            #expect(try await machine.run(curl).output.contains(token))
            #expect(try await machine.run("stat -c %a it*/client.key it*/").output == "600\n700\n")
            for secret in ["wxk_", appSecret, token] { #expect(!node.output.contains(secret)) }

            await node.kill()
            try await machine.serve(line)
            #expect(try await machine.run(curl).output.contains(token))
        }
    }

    @Test(.enabled(if: isLongRun)) func theFirstTokenTakesLessThanThreeSeconds() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let start = ContinuousClock.now
            try await machine.serve()
            try await machine.run("wxkeeper token").checked()
            #expect(.now - start < .seconds(3))
        }
    }

    @Test func aNodeThatCannotListenNeverCallsWeChat() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let taken = "127.0.0.1:\(machine.wechat.port)"
            let result = try await machine.run("WXKEEPER_LISTEN=\(taken) wxkeeper serve --config a.yaml")
            #expect(result.errors.contains("cannot listen on \(taken): address already in use"))
            #expect(machine.wechat.calls.isEmpty && !result.errors.contains("took-lease"))
        }
    }

    @Test func theGeneratedKeyStillWorksAfterAddingACluster() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve().kill()
            try machine.configure(clusterSection(await RedisServer(in: machine.sandbox)))
            try await machine.serve()
            try await machine.run("wxkeeper token").checked()
        }
    }

    /// The guide moves the node's own secret, so that all nodes know it; with a new one, only this node knows the old.
    @Test(arguments: ["mv state/secret cluster-secret", "openssl rand -hex 32 > cluster-secret"])
    func aPassStillWorksAfterAddingACluster(makingTheSecret: String) async throws {
        try await Machine.with { machine in
            let serve = "WXKEEPER_STATE=state wxkeeper serve --config a.yaml"
            let url = "http://\(machine.address)/cgi-bin"
            let client = clientSection.replacing("read", with: "call")
            try machine.configure(client)
            let single = try await machine.serve(serve)
            let login = "\(url)/token?grant_type=client_credential&appid=\(appid)&secret=\(clientKey)"
            let pass = try #require(await machine.run("curl -s '\(login)'").output.firstMatch(of: /wxp_\w+/)).0
            await single.kill()

            try await machine.run("umask 077 && \(makingTheSecret)").checked()
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(
                client + "cluster: { name: prod, redis: '\(redis.url)', secret: { file: cluster-secret } }"
            )
            try await machine.serve(serve)
            let call = try await machine.run("curl -s '\(url)/get_api_domain_ip?access_token=\(pass)'")
            #expect(call.output.contains("ip_list"))
        }
    }

    @Test func theGeneratedKeyLogsUsersIn() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.serve("WXKEEPER_STATE=state wxkeeper serve --config a.yaml")
            let code = machine.wechat.issueCode(for: appid)
            let query = "appid=\(appid)&secret=$(cat state/client.key)&grant_type=authorization_code&js_code=\(code)"
            let login = try await machine.run("curl -s \"http://\(machine.address)/sns/jscode2session?\(query)\"")
            #expect(login.output.contains("session_key"))
        }
    }

    @Test(.enabled { await canUnshare() }) func sigtermBeforeMainEndsPID1() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.compileEarly("if (getpid() != 1) _exit(2); kill(1, SIGTERM);")
            let node = try await machine.start("unshare -Urpf env LD_PRELOAD=./early.so wxkeeper serve --config a.yaml")
            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test func sighupBeforeMainBecomesAReload() async throws {
        try await Machine.with { machine in
            try machine.configure()
            try await machine.compileEarly("kill(getpid(), SIGHUP);")
            try await machine.start("LD_PRELOAD=./early.so wxkeeper serve --config a.yaml").waitFor("code=reloaded")
        }
    }

    @Test func aSandboxThatRefusesClone3GetsOneSentence() async throws {
        try await Machine.with { machine in
            // Where clone3 is missing, glibc falls back to clone, so refuse both.
            try await machine.compileEarly(
                """
                struct sock_filter rules[] = {
                    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
                    BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_clone3, 1, 0), BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_clone, 0, 1),
                    BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM), BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
                prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
                prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){5, rules});
                """
            )
            let result = try await machine.run("LD_PRELOAD=./early.so wxkeeper version")
            #expect(result.ending == .exited(1))
            #expect(result.errors.wholeMatch(of: /.*Docker.*20\.10\.10.*\n/) != nil)
        }
    }

    @Test func aReloadRejectsAMistakeAndNeverRevivesTheDefaultKey() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve()
            try machine.configure("clinets: []")
            node.send(.hangUp)
            try await node.waitFor("a.yaml:4")
            try await machine.run("wxkeeper token").checked()

            try machine.configure(clientSection)
            node.send(.hangUp)
            try await node.waitFor("code=reloaded")
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
            #expect(try await machine.run("wxkeeper token").errors.contains("401"))
            #expect(node.output.contains("client.key no longer works"))

            try machine.configure()
            node.send(.hangUp)
            try await node.waitFor("has no clients")
            #expect(try await machine.run("wxkeeper token").errors.contains("401"))
        }
    }

    @Test func aReloadCannotLockEverybodyOut() async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            let node = try await machine.serve()
            try machine.configure()
            node.send(.hangUp)
            try await node.waitFor("reload failed")
            try await machine.run("WXKEEPER_KEY=\(clientKey) wxkeeper token").checked()
        }
    }

    @Test func sigtermDrainsAndASecondOneExits() async throws {
        try await Machine.with { machine in
            try machine.configure(drain: "5m")
            let node = try await machine.serve()
            node.send(.terminate)
            try await node.waitUntil("it drains") { try await machine.run("wxkeeper health").ending == .exited(1) }
            try await machine.run("wxkeeper token && wxkeeper health --live").checked()
            node.send(.terminate)
            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test(arguments: ["text", "json"]) func logTimesCarryDateAndZone(format: String) async throws {
        try await Machine.with { machine in
            try machine.configure(clientSection)
            let node = try await machine.serve("TZ=CST-8 wxkeeper serve --config a.yaml --log-format \(format)")
            node.send(.hangUp)
            try await node.waitFor(format == "json" ? #""audit":true"# : "audit=true")
            await node.kill()
            struct Line: Decodable { let time: String }
            for line in node.output.split(separator: "\n") {
                let time =
                    format == "json"
                    ? try JSONDecoder().decode(Line.self, from: Data(line.utf8)).time : String(line.prefix(29))
                let date = try Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(time)
                #expect(time.hasSuffix("+08:00") && abs(date.timeIntervalSinceNow) < 3600)
            }
        }
    }

    @Test func aLogThatNobodyReadsStopsNeitherServingNorExiting() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let script = """
                mkfifo log && exec 1<>log 2>&1
                dd if=/dev/zero of=log oflag=nonblock 2>/dev/null
                exec wxkeeper serve --config a.yaml
                """
            let node = try await machine.serve("sh -c '\(script)'")
            node.send(.terminate)
            #expect(try await node.ended() == .exited(0))
        }
    }

    @Test func systemdHearsOfReadinessLivenessAndStopping() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let script = """
                from socket import *
                s = socket(AF_UNIX, SOCK_DGRAM); s.bind("notify"); print("bound")
                while True: print(s.recv(999))
                """
            let systemd = try await machine.start("python3 -uc '\(script)'")
            try await systemd.waitFor("bound")
            let node = try await machine.start(
                "NOTIFY_SOCKET=notify WATCHDOG_USEC=3000000 wxkeeper serve --config a.yaml"
            )
            for message in ["READY=1", "WATCHDOG=1"] { try await systemd.waitFor(message) }
            node.send(.terminate)
            try await systemd.waitFor("STOPPING=1")
        }
    }

    @Test func theNodeRaisesItsDescriptorLimitAndForbidsCoreDumps() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let node = try await machine.serve("prlimit --nofile=256:1024 wxkeeper serve --config a.yaml")
            let limits = try await machine.run("cat /proc/\(node.processID)/limits").output
            #expect(limits.contains(/open files +1024\s/))
            #expect(limits.contains(/core file size +0 +0\s/))
        }
    }

    @Test func releaseFreesOnlyTheNodesOwnLease() async throws {
        try await Machine.with { machine in
            let redis = try await RedisServer(in: machine.sandbox)
            try machine.configure(clusterSection(redis))
            try await machine.serve().kill()
            try machine.configure(app: "api: mistaken", clusterSection(redis))
            for node in ["b", "a"] {
                try await machine.run("WXKEEPER_NODE_ID=\(node) wxkeeper release --config a.yaml").checked()
                #expect(try await redis.run("HGET", "wxkeeper:{prod}:lease", "holder").isEmpty == (node == "a"))
            }
            await redis.stop()
            #expect(try await machine.run("wxkeeper release --config a.yaml").ending == .exited(69))
        }
    }
}
