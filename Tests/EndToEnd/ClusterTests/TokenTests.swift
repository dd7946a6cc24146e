import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests the lifecycle of tokens, tickets and their mirrors in a cluster.
@Suite struct TokenTests {
    @Test func aRevokedTokenOfAnyTypeIsReplacedAndRaisesOneAlarm() async throws {
        try await withCluster {
            $0.apps = [LabApp(stable), LabApp(classic, .classic), LabApp(office, .wecom)]
            $0.watch = .seconds(2)
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.recover()

            let apps = cluster.plan.apps.map(\.id)
            for app in apps {
                cluster.wechat.revoke(app)
            }
            for app in apps {
                try await cluster.token(of: app)
            }

            try await eventually("alarms name every app: \(cluster.alarms)", within: .seconds(180)) {
                apps.allSatisfy { cluster.alarms.contains($0) }
            }
            for app in apps {
                #expect(cluster.alarms.ranges(of: app).count == 1, "\(app)")
            }
            #expect(cluster.alarms.contains("another program"))
            #expect(cluster.issuedTokens == 6)
        }
    }

    @Test func anAccidentalSecondClusterIsDetected() async throws {
        var plan = ClusterPlan()
        plan.apps = [LabApp(classic, .classic)]
        plan.nodes = 2
        plan.startsNodes = false
        plan.overlap = .seconds(3)
        plan.watch = .seconds(1)

        // Calls from two clusters may overlap, so we can't use `withCluster`.
        try await Cluster.with(plan) { cluster in
            let otherDatabase = cluster.redis.url + "/1"
            try cluster.nodes[1].configure(replacing: cluster.redis.url, with: otherDatabase)
            try await cluster.nodes[0].start()
            try await cluster.token(of: classic)
            try await cluster.nodes[1].start()

            try await eventually(cluster.front, shows: "the same cluster.redis")
        }
    }

    @Test func ticketsMirrorsAndHistorySurviveAFailover() async throws {
        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = [LabApp(stable, settings: "tickets: [jsapi], publish: [wch]")]
        } do: { cluster in
            let firstToken = try await cluster.token(of: stable)
            try await waitForTicketHistoryAndMirror(of: firstToken, in: cluster)

            try await cluster.leader().kill()
            let secondToken = try await cluster.replaceToken(of: stable)
            try await waitForTicketHistoryAndMirror(of: secondToken, in: cluster)
        }
    }

    @Test func deletedMirrorsAreRestored() async throws {
        let deleteMirrors = """
            for _, key in ipairs(redis.call('KEYS', '*')) do
                if not key:find('^wxkeeper:') then
                    redis.call('DEL', key)
                end
            end
            """
        let publishEverywhere = "publish: [wch, wxjava-mp, wxjava-ma, silenceper, wechatpy, { key: k }]"

        try await withCluster {
            $0.apps = [LabApp(stable, settings: publishEverywhere)]
        } do: { cluster in
            try await eventually("all keys are written") { try await countMirrorKeys(in: cluster) == 8 }
            for _ in 1...2 {
                try await cluster.redis.run("EVAL", deleteMirrors, "0")
                try await eventually("the keys are restored", every: .milliseconds(250)) {
                    try await countMirrorKeys(in: cluster) == 8
                }
            }
        }
    }

    @Test func noSecretAppearsInRedisResponsesOrLogs() async throws {
        try await withCluster { cluster in
            let token = try await cluster.token(of: stable)
            let errmsgWithSecret = "\(cluster.plan.apps[0].secret) is wrong"
            cluster.wechat.arm(SimulatedFault(.error(49999, message: errmsgWithSecret)))

            var output = ""
            try await eventually("a forced refresh fails: \(output)", every: .milliseconds(500)) {
                output += try await cluster.follower().http.forceRefresh(stable).text
                return output.contains("49999")
            }
            output += try await cluster.front.get("/cgi-bin/menu/get?access_token=\(token)").text
            for path in ["/", "/status", "/health", "/history", "/metrics"] {
                output += try await cluster.front.get(path).text
            }
            try await cluster.redis.run("SAVE")
            output += try readFile("\(cluster.sandbox.path)/\(cluster.redis.port).rdb")

            // Plant a secret to prove that the search works.
            let leaks = try await cluster.linesWithSecrets(in: output + "\nplanted \(token)")
            #expect(leaks == "planted \(token)\n")
        }
    }

    @Test(.enabled(if: isLongRun))
    func aFloodOfPipelinedStatusRequestsDoesNotCauseAFailover() async throws {
        let connections = 400
        let totalBytes = 2_900_000
        // The script sends its input over each connection, and prints the first status line that says 200.
        let flood = """
            port=$0
            IFS= read -rd '' requests
            for _ in {1..\(connections)}; do
                exec {socket}<>/dev/tcp/127.0.0.1/$port
                sockets+=($socket)
            done
            for socket in ${sockets[@]}; do
                printf %s "$requests" >&$socket
            done
            sleep 1
            for socket in ${sockets[@]}; do
                head -1 <&$socket | grep " 200" && break
            done
            """

        try await withCluster {
            $0.leaseTTL = .seconds(3)
            $0.apps = (1...50).map { LabApp("wx\($0)") }
        } do: { cluster in
            let leader = try await cluster.leader()
            let termsBefore = cluster.terms
            let request = "GET /status HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer \(cluster.plan.key)\r\n\r\n"
            let requests = String(repeating: request, count: totalBytes / connections / request.utf8.count)

            let script = try await ProcessResult(
                running: "bash",
                ["-c", flood, "\(leader.http.port)"],
                input: requests
            )
            #expect(script.output.contains("200"))

            try await Task.sleep(for: .seconds(3))
            #expect(cluster.terms == termsBefore)
        }
    }

    private func waitForTicketHistoryAndMirror(of token: String, in cluster: Cluster) async throws {
        try await eventually("there is a ticket") { cluster.wechat.ticket(of: stable) != nil }
        for node in cluster.nodes where node.isRunning {
            let ticket = try #require(cluster.wechat.ticket(of: stable))
            try await eventually(node.http, shows: ticket, at: "/ticket?appid=\(stable)&type=jsapi")
            try await eventually(node.http, shows: stable, at: "/history")
        }
        try await eventually("the mirror is current", every: .milliseconds(200)) {
            try await cluster.redis.run("GET", "WCH_access_token") == token
        }
    }

    private func countMirrorKeys(in cluster: Cluster) async throws -> Int {
        let keys = try await cluster.redis.run("KEYS", "*").split(separator: "\n")
        return keys.count { !$0.hasPrefix("wxkeeper:") }
    }

    @Test func aRunTimeAppThatCannotPublishIsReported() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            let node = cluster.nodes[0]
            let secret = String(repeating: "a1", count: 16)
            cluster.wechat.put(SimulatedApp(id: "wxadded", secret: secret))
            try await cluster.redis.run("ACL", "SETUSER", "default", "resetkeys", "~wxkeeper:*")
            let settings = #"{"secret":"\#(secret)","publish":["wch"]}"#
            try await cluster.admin(0).send("PUT", "/admin/apps/wxadded", json: settings)
            try await eventually(node.http, shows: "mirror-write-failed")

            try node.configure(replacing: "redis://", with: "redis+cluster://")
            try await node.expectRejection(by: "check", saying: "app wxadded uses publish")
        }
    }

    @Test(arguments: [(stable, "wxunknown"), ("[wch]", "[]")])
    func aTokenIsDeletedFromAKeyThatItsAppNoLongerPublishes(old: String, new: String) async throws {
        try await withCluster {
            $0.nodes = 1
            $0.apps = [LabApp(stable, settings: "publish: [wch]")]
        } do: { cluster in
            let countKeys = { try await cluster.redis.run("EXISTS", "WCH_access_token", "WCH_expires_in") }
            try await eventually("the token is published") { try await countKeys() == "2" }

            try await cluster.nodes[0].stop()
            try cluster.nodes[0].configure(replacing: old, with: new)
            try await cluster.nodes[0].start()

            try await eventually("the keys are deleted") { try await countKeys() == "0" }
        }
    }
}
