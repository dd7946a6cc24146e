import Basics
import CurlClient
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct AuditTests {
    @Test func `a leaked admin's work is in the history after every node restarts on an empty Redis`() async throws {
        try await withCluster { cluster in
            try await cluster.waitForHeartbeats()
            cluster.wechat.put(SimulatedApp(id: "wxloot", secret: "0123456789abcdef0123456789abcdef"))
            let key = try await cluster.addClient("ops", "--role", "admin")
            let thief = try await cluster.follower().http.using(key: key)
            let requests = [
                ("POST", "/login", #"{"key":"\#(key)"}"#),
                ("PUT", "/admin/clients/shadow", #"{"can":["admin"]}"#),
                ("PUT", "/admin/apps/wxloot", #"{"api":"none","secret":"0123456789abcdef0123456789abcdef"}"#),
                ("POST", "/operate/refresh", #"{"appid":"\#(stable)"}"#),
                ("POST", "/operate/step-down", "{}"),
            ]
            for (method, path, json) in requests {
                let headers = ["X-Forwarded-For": "10.6.6.6", "Content-Type": "application/json"]
                let response = try await thief.send(
                    method,
                    path,
                    json: json,
                    headers: headers
                )
                try #require(response.status == 200, "\(response.text)")
            }
            try await cluster.addClient("innocent", "--apps", stable)
            try await cluster.waitUntilAllNodesShow("requested a step-down", at: "/history")

            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.redis.run("FLUSHALL")
            try await cluster.startNodes()
            try await eventually(cluster.admin(2), shows: "acquired the lease", at: "/history")

            let table = try await cluster.admin(2).run("history", "--client", "ops", "--since", "1h").checked()
            // Times are estimates of Redis's clock, so on a busy machine, requests in quick succession can swap places.
            let lines = table.split(separator: "\n")
            let events = lines.compactMap { $0.firstMatch(of: /10\.6\.6\.6 +(.*)/)?.1 }.sorted()
            try #require(events.count == 5, "\(table)")
            #expect(events[0].hasPrefix("ops added app wxloot (") && events[0].contains("secret: changed"))
            #expect(events[1].hasPrefix("ops added client shadow (") && events[1].contains("can: admin"))
            #expect(events[2] == "ops forced a refresh")
            #expect(events[3] == "ops logged in to the console")
            #expect(events[4] == "ops requested a step-down")
            #expect(table.contains("admin added client ops") && !table.contains("innocent"))
            #expect(!table.contains("0123456789abcdef"))
            #expect(try await !cluster.admin(2).run("history", "--since", "2999-01-01").checked().contains("ops"))
        }
    }

    @Test func `without Redis, the history has a revocation and a failed refresh, and says what is missing`()
        async throws
    {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            try await cluster.waitForHeartbeats()
            cluster.wechat.arm(.init(.error(45009), times: nil))
            try #require(try await cluster.admin(0).forceRefresh(stable).status != 200)
            await cluster.redis.stop()
            try await eventually(cluster.admin(0), shows: #""accepts_changes":false"#)

            try await cluster.admin(0).run("client", "revoke", "caller").checked()

            for text in ["admin revoked client caller", "admin requested a forced refresh"] {
                try await eventually(cluster.admin(1), shows: text, at: "/history")
            }
            let command = try await cluster.admin(1).run("history", "--client", "admin")
            #expect(command.output.contains(/requested a forced refresh \(.*45009/))
            #expect(command.terminationStatus == .exited(1) && command.errors.contains("token events are missing"))
            #expect(try await cluster.admin(1).run("history", "--json").output.split(separator: "\n").count == 1)
        }
    }

    @Test func `a single node keeps its changes when it joins a cluster`() async throws {
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
        } do: { cluster in
            let node = cluster.nodes[0]
            let section = String(try #require(readFile(node.file).firstMatch(of: /(?s)cluster:.*?\nnode:/)).output)
            try node.configure(replacing: section, with: "node:")
            try await node.start()
            try await cluster.addClient("shop", "--apps", stable)
            try await node.stop()

            try node.configure(replacing: "node:\n  id: a", with: section + "\n  id: a")
            try await cluster.startNodes()

            try await eventually(cluster.admin(1), shows: "admin added client shop", at: "/history")
        }
    }

    @Test func `a call has its address`() async throws {
        try await withCluster {
            $0.nodes = 1
        } do: { cluster in
            let caller = cluster.nodes[0].http.using(key: cluster.plan.callerKey)
            for address in ["10.6.6.6", "10.0.0.1"] {
                try await caller.send("GET", "/cgi-bin/getcallbackip", headers: ["X-Forwarded-For": address])
            }
            try await eventually(cluster.front, shows: #""address":"10.0.0.1""#, at: "/calls")

            let table = try await cluster.front.run("calls", "10.6.6.6").checked()

            #expect(table.contains("10.6.6.6") && !table.contains("10.0.0.1"))
        }
    }
}
