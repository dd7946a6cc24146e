import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

@Suite(.serialized) struct TokenTests {
    @Test func reportsAtAllNodesReplaceADeadTokenOnceAndALiveOneNever() async throws {
        try await withCluster { cluster in
            let old = try await cluster.token(of: stable)
            func reportEverywhere() async throws -> Set<String?> {
                Set(
                    try await (0..<30).concurrentMap {
                        try await cluster.nodes[$0 % 3].http.report(old, of: stable)["access_token"]
                    }
                )
            }
            try await eventually("all keep the live token", every: .milliseconds(500)) {
                try await reportEverywhere() == [old]
            }
            cluster.wechat.revoke(stable)
            try await eventually("all get the new token", every: .milliseconds(500)) {
                try await reportEverywhere().allSatisfy { cluster.wechat.isAlive($0 ?? "") }
            }
            #expect(cluster.issued == 2)
        }
    }

    @Test func earlyDeathOnEveryLineIsRepairedWithOneAlarm() async throws {
        try await withCluster {
            $0.apps += [.init(classic, .classic), .init("office", .wecom)]
            ($0.watch, $0.startsNodes) = (.seconds(2), false)
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.mend()
            let apps = cluster.plan.apps.map(\.id)
            for app in apps { cluster.wechat.revoke(app) }
            for app in apps { try await cluster.token(of: app) }
            try await eventually("alarms name every app: \(cluster.alarms)", within: .seconds(90)) {
                apps.allSatisfy { cluster.alarms.contains($0) }
            }
            #expect(apps.map { cluster.alarms.ranges(of: $0).count } == [1, 1, 1])
            #expect(cluster.alarms.contains("another program"))
            #expect(cluster.issued == 6)
        }
    }

    @Test func twoClustersByAccidentAreNoticed() async throws {
        let plan = Cluster.Plan {
            ($0.apps, $0.nodes, $0.startsNodes) = ([.init(classic, .classic)], 2, false)
            ($0.overlap, $0.watch) = (.seconds(3), .seconds(1))
        }
        // Not `withCluster`: the calls of two clusters may overlap.
        try await Cluster.with(plan) { cluster in
            try cluster.nodes[1].configure(replacing: cluster.redis.url, with: cluster.redis.url + "/1")
            try await cluster.nodes[0].start()
            try await cluster.token(of: classic)
            try await cluster.nodes[1].start()
            try await eventually(cluster.front, shows: "the same cluster.redis")
        }
    }

    @Test func ticketsMirrorsAndHistoryOutliveTheLeader() async throws {
        try await withCluster {
            $0.apps = [.init(stable, settings: "tickets: [jsapi], publish: [seed]")]
        } do: { cluster in
            func expectEverywhere(_ token: String) async throws {
                try await eventually("there is a ticket") { cluster.wechat.ticket(of: stable) != nil }
                for node in cluster.nodes where node.isRunning {
                    try await eventually(
                        node.http,
                        shows: cluster.wechat.ticket(of: stable) ?? "",
                        at: "/ticket?appid=\(stable)&type=jsapi"
                    )
                    try await eventually(node.http, shows: stable, at: "/history")
                }
                try await eventually("the mirror is current", every: .milliseconds(200)) {
                    try await cluster.redis.run("GET", "WCH_access_token") == token
                }
            }
            try await expectEverywhere(cluster.token(of: stable))
            try await cluster.leader().kill()
            try await expectEverywhere(cluster.replaceToken(of: stable))
        }
    }

    @Test func mirrorsThatSomebodyDeletesAreBackWithinTenSeconds() async throws {
        try await withCluster {
            $0.apps = [
                .init(stable, settings: "publish: [seed, wxjava-mp, wxjava-ma, silenceper, wechatpy, { key: k }]")
            ]
        } do: { cluster in
            func keys() async throws -> [String] {
                let all = try await cluster.redis.run("KEYS", "*").split(separator: "\n").map(String.init)
                return all.filter { !$0.hasPrefix("wxkeeper:") }
            }
            try await eventually("all keys are written") { try await keys().count == 8 }
            for _ in 1...2 {
                let script = "for _, key in ipairs(redis.call('KEYS', '*')) do if not key:find('^wxkeeper:') then "
                try await cluster.redis.run("EVAL", script + "redis.call('DEL', key) end end", "0")
                try await eventually("they are back", within: .seconds(10), every: .milliseconds(250)) {
                    try await keys().count == 8
                }
            }
        }
    }

    @Test func neitherRedisNorPagesNorLogsHoldASecret() async throws {
        try await withCluster { cluster in
            let token = try await cluster.token(of: stable)
            let echo = "\(cluster.plan.apps[0].secret) is wrong"
            cluster.wechat.arm(SimulatedFault(.error(49999, message: echo)))
            var shown = ""
            try await eventually("an order is refused: \(shown)", every: .milliseconds(500)) {
                shown += try await cluster.follower().http.order(stable).text
                return shown.contains("49999")
            }
            shown += try await cluster.front.get("/cgi-bin/menu/get?access_token=\(token)").text
            for path in ["/", "/status", "/health", "/history", "/metrics"] {
                shown += try await cluster.front.get(path).text
            }
            try await cluster.redis.run("SAVE")
            shown += try readFile("\(cluster.sandbox.path)/\(cluster.redis.port).rdb")
            let leaks = try await cluster.linesWithSecrets(in: shown + "\nplanted \(token)")
            #expect(leaks == "planted \(token)\n")
        }
    }

    @Test(.enabled(if: isLongRun)) func pipelinedStatusRequestsDoNotCostTheLease() async throws {
        try await withCluster {
            $0.apps = (1...50).map { .init("wx\($0)") }
        } do: { cluster in
            let (leader, terms) = (try await cluster.leader(), cluster.terms)
            let request = "GET /status HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer \(cluster.plan.key)\r\n\r\n"
            let flood = """
                IFS= read -rd '' requests
                for _ in {1..400}; do exec {socket}<>/dev/tcp/127.0.0.1/$0; sockets+=($socket); done
                for socket in ${sockets[@]}; do printf %s "$requests" >&$socket; done
                sleep 1
                for socket in ${sockets[@]}; do head -1 <&$socket | grep " 200" && break; done
                """
            let share = String(repeating: request, count: 2_900_000 / 400 / request.utf8.count)
            let answer = try await Finished(running: "bash", ["-c", flood, "\(leader.http.port)"], input: share).output
            #expect(answer.contains("200"))
            try await Task.sleep(for: .seconds(3))
            #expect(cluster.terms == terms)
        }
    }
}
