import CurlClient
import TestSupport
import Testing
import WeChatSimulator

@Suite(.throttled) struct DailyCallsTests {
    private static let key = "the-key-of-the-greedy-client"

    @Test func `at 20 calls a second on three nodes, a budget of 200 holds and spares other clients`() async throws {
        try await withBudget(200) { cluster in
            for index in 0..<360 {
                let node = cluster.nodes[index % 3]
                async let pause: Void = Task.sleep(for: .milliseconds(50))
                async let greedy = send("greedy", to: node)
                async let modest = send("modest", to: node, key: cluster.plan.callerKey)
                _ = try await (pause, greedy, modest)
            }

            let delivered = cluster.wechat.messages
            #expect((200...260).contains(delivered.count(containing: "greedy")))
            #expect(delivered.count(containing: "modest") == 360)
            let rejection = try await send("greedy", to: cluster.nodes[0])
            #expect(rejection.status == 200 && rejection["errcode"] == "45009")
            #expect(rejection.text.contains("limits.daily-calls: 200"))
            try await cluster.waitUntilAllNodesShow("client greedy has used up today's calls")
            #expect(try await !cluster.nodes[0].http.get("/status").text.contains("quota-exceeded"))
        }
    }

    @Test func `the count survives a restart of every node right after a call`() async throws {
        try await withBudget(5) { cluster in
            #expect(try await admitted(of: 4, at: cluster.nodes[0]) == 4)
            for node in cluster.nodes {
                try await node.stop()
            }

            try await cluster.startNodes(environment: cluster.sandbox.clockAtNoon())
            try await cluster.recover()

            try await cluster.waitUntilAllNodesShow("client greedy has used 80%")
            #expect(try await admitted(of: 4, at: cluster.nodes[1]) == 1)
        }
    }

    @Test func `without Redis each node goes by what it knows, and the counts add up when it returns`() async throws {
        try await withBudget(5) { cluster in
            #expect(try await admitted(of: 3, at: cluster.nodes[0]) == 3)
            try await cluster.waitUntilAllNodesShow(#""daily_calls_used":3"#, at: "/admin/clients/greedy")
            await cluster.redis.stop()

            for node in cluster.nodes.prefix(2) {
                #expect(try await admitted(of: 4, at: node) == 2)
            }

            try await cluster.redis.start()
            try await cluster.waitUntilAllNodesShow(#""daily_calls_used":7"#, at: "/admin/clients/greedy")
            #expect(try await admitted(of: 1, at: cluster.nodes[2]) == 0)
        }
    }

    private func withBudget(_ budget: Int, _ body: (Cluster) async throws -> Void) async throws {
        let limits = "limits: { daily-calls: \(budget) }"
        try await withCluster {
            $0.startsNodes = false
            $0.clients = ["{ id: greedy, key: { value: \(Self.key) }, apps: all, can: [call], \(limits) }"]
        } do: { cluster in
            try await cluster.startNodes(environment: cluster.sandbox.clockAtNoon())
            try await cluster.recover()
            try await body(cluster)
        }
    }

    private func admitted(of count: Int, at node: LabNode) async throws -> Int {
        var admitted = 0
        for _ in 0..<count where try await send("greedy", to: node)["errcode"] == "0" {
            admitted += 1
        }
        return admitted
    }

    private func send(_ text: String, to node: LabNode, key: String = key) async throws -> CurlResponse {
        try await node.http.using(key: key).post("/cgi-bin/message/custom/send", ["touser": text, "msgtype": "text"])
    }
}

extension [String: Int] {
    fileprivate func count(containing text: String) -> Int {
        filter { $0.key.contains(text) }.values.reduce(0, +)
    }
}
