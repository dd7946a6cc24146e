import Basics
import CurlClient
import FoundationEssentials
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

            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.redis.run("FLUSHALL")
            try await cluster.startNodes()
            // Each record may have been on only one node's disk.
            for text in ["acquired the lease", "logged in", "forced a refresh", "requested a step-down"] {
                try await eventually(cluster.admin(2), shows: text, at: "/history")
            }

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

    @Test(arguments: [
        ("/login", "admin logged in to the console"),
        ("/operate/refresh", "admin forced a refresh"),
        ("/operate/step-down", "admin requested a step-down"),
    ])
    func `a node that is killed right after its response keeps the record`(path: String, record: String) async throws {
        try await withCluster {
            $0.nodes = 2
        } do: { cluster in
            try await cluster.waitForHeartbeats()
            let leader = try await cluster.leader()
            let admin = leader.http.using(key: cluster.plan.adminKey)

            let response = try await cluster.sendAuditedRequest(to: path, as: admin)
            await leader.kill()
            try #require(response.status == 200, "\(response.text)")
            try await leader.start()

            try await eventually(admin, shows: record, at: "/history")
        }
    }

    @Test func `an admin can log in, refresh and move the lease while the disks hang`() async throws {
        try await withCluster {
            $0.nodes = 2
            $0.startsNodes = false
        } do: { cluster in
            let library = try await cluster.sandbox.compileLibrary("stall_sync.c")
            let trigger = cluster.sandbox.path + "/trigger"
            try await cluster.startNodes(environment: ["LD_PRELOAD": library, "TRIGGER": trigger])
            try await cluster.recover()
            try await cluster.waitForHeartbeats()
            let admin = try await cluster.leader().http.using(key: cluster.plan.adminKey)

            try cluster.sandbox.write("", to: "trigger")
            let start = ContinuousClock.now
            try #require(try await cluster.sendAuditedRequest(to: "/login", as: admin).status == 200)
            #expect(start.duration(to: .now) >= .seconds(1), "the login did not wait for the disk")
            for path in ["/operate/refresh", "/operate/step-down"] {
                let response = try await cluster.sendAuditedRequest(to: path, as: admin)
                #expect(response.status == 200, "\(path): \(response.text)")
            }
            try FileManager.default.removeItem(atPath: trigger)

            for record in ["logged in", "forced a refresh", "requested a step-down"] {
                try await eventually(admin, shows: record, at: "/history")
            }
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

extension Cluster {
    fileprivate func sendAuditedRequest(to path: String, as admin: LabClient) async throws -> CurlResponse {
        let json =
            switch path {
            case "/login": #"{"key":"\#(plan.adminKey)"}"#
            case "/operate/refresh": #"{"appid":"\#(stable)"}"#
            default: "{}"
            }
        return try await admin.send("POST", path, json: json, headers: ["Content-Type": "application/json"])
    }
}
