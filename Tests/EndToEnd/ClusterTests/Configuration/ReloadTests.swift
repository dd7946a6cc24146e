import Basics
import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests reloading the configuration file of running nodes.
@Suite(.throttled) struct ReloadTests {
    @Test func `a reload adds an app and survives a bad file`() async throws {
        try await withCluster { cluster in
            await cluster.expectNoClientImpact(rotations: 1) {
                let app = LabApp("wxnew")
                cluster.wechat.put(app.simulated)
                try cluster.reload(replacing: "clients:", with: "  - \(app.yaml)\nclients:")
                try await cluster.token(of: app.id)

                try cluster.reload(replacing: "clients:", with: "cleints:")
                for node in cluster.nodes {
                    try await node.process?.waitFor("cleints")
                }
            }
        }
    }

    @Test func `a failed reload raises an alarm on all nodes until a reload succeeds`() async throws {
        try await withCluster {
            $0.startsNodes = false
        } do: { cluster in
            try cluster.collectAlarms()
            try await cluster.startNodes()
            let brokenNode = try await cluster.follower()
            let alarm = "reload failed on node \(brokenNode.name)"

            try brokenNode.reload(replacing: "clients:", with: "cleints:")
            try await eventually("the webhook receives the alarm") { cluster.alarms.contains(alarm) }
            try await cluster.waitUntilAllNodesShow(alarm)
            try await eventually(brokenNode.http, shows: #"wxkeeper_alarms{kind="reload-failed"} 1"#, at: "/metrics")

            try brokenNode.reload(replacing: "cleints:", with: "clients:")
            for node in cluster.nodes {
                try await eventually("the alarm clears") { try await !node.http.get("/status").text.contains(alarm) }
            }
        }
    }

    @Test func `the status shows the version, configuration and reload time of every node`() async throws {
        struct Status: Decodable {
            struct Node: Decodable {
                let version: String
                let configuration: String
                let startedAt: String
                let reloadedAt: String?
            }
            let nodes: [Node]
        }

        try await withCluster { cluster in
            try await cluster.waitForHeartbeats()
            try cluster.nodes[1].reload(replacing: "can: [call, login]", with: "can: [call]")
            try await eventually(cluster.nodes[0].http, shows: "reloaded_at")
            try await eventually(cluster.nodes[0].http, shows: "nodes-differ")

            let body = try await cluster.nodes[0].http.get("/status").body
            let nodes = try JSON.decode(Status.self, from: body, snakeCase: true).nodes
            #expect(nodes.map { $0.reloadedAt != nil } == [false, true, false])
            #expect(nodes.map { $0.configuration == nodes[0].configuration } == [true, false, true])
        }
    }

    @Test func `a reload applies a new certificate`() async throws {
        try await withCluster {
            $0.hasTLS = true
            $0.nodes = 1
        } do: { cluster in
            let old = try #require(cluster.certificate)
            let new = try await Certificate.make(in: cluster.sandbox, as: "new")
            var caller = cluster.front
            caller.caFile = new.path
            #expect(await caller.token(of: stable) == nil)

            try cluster.reload(replacing: "\(old.path), key: \(old.keyPath)", with: "\(new.path), key: \(new.keyPath)")
            try await eventually("the node serves the new certificate") { await caller.token(of: stable) != nil }
        }
    }
}
