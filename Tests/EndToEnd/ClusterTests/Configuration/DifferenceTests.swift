import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests configuration drift between nodes.
@Suite(.throttled) struct DifferenceTests {
    private static let shop =
        #"{ id: shop, key: { value: "0123456789abcdef0123456789abcdef" }, apps: all, can: [read] }"#

    @Test func `every node reports configuration drift`() async throws {
        try await withCluster {
            $0.clients = [Self.shop]
        } do: { cluster in
            let editedNode = cluster.nodes[1]
            let edits = [
                (old: "id: shop", new: "id: leaked"),
                (old: "0123456789abcdef0123", new: "3210456789abcdef0123"),
                (old: "can: [read] }", new: "can: [read, operate] }"),
                (old: "can: [read] }", new: "can: [read], from: [10.0.0.0/8] }"),
                (old: cluster.plan.apps[0].secret, new: "another-secret-0123456789"),
                (old: "api: stable", new: "api: stable, drop-in: appsecret"),
            ]

            for edit in edits {
                try editedNode.reload(replacing: edit.old, with: edit.new)
                try await waitUntilNodeBDiffers(in: cluster)

                try editedNode.reload(replacing: edit.new, with: edit.old)
                try await cluster.waitUntilAllNodesShow("everything is working")
            }
        }
    }

    /// Node b restarts during the outage, so it has seen no heartbeats, and the others know only its previous process.
    @Test func `a key left on one node is reported even without Redis`() async throws {
        try await withCluster {
            $0.clients = [Self.shop]
        } do: { cluster in
            try await cluster.waitForSavedRosters()
            await cluster.redis.stop()
            try await cluster.nodes[1].stop()
            try await cluster.nodes[1].start()

            for node in cluster.nodes where node.name != "b" {
                try node.reload(replacing: "  - " + Self.shop, with: "")
            }
            try await waitUntilNodeBDiffers(in: cluster)
        }
    }

    @Test func `a leader with an outdated secret steps down so that the token can be replaced`() async throws {
        try await withCluster { cluster in
            let leader = try await cluster.leader()
            let updatedNode = try await cluster.follower()
            let oldToken = try await cluster.token(of: stable)

            let newSecret = "the-new-secret-0123456789"
            cluster.wechat.put(SimulatedApp(id: stable, secret: newSecret))
            cluster.wechat.revoke(stable)
            try updatedNode.reload(replacing: cluster.plan.apps[0].secret, with: newSecret)

            try await leader.http.report(oldToken, of: stable)
            try await cluster.token(of: stable, after: oldToken)
            #expect(await updatedNode.isLeader)
        }
    }

    @Test func `changing the CorpID invalidates old passes and the token`() async throws {
        try await withCluster {
            $0.nodes = 1
            $0.apps = [LabApp(office, .wecom, corporation: "wwfirst", settings: "publish: [{ key: office-token }]")]
        } do: { cluster in
            let node = cluster.nodes[0].http
            let key = cluster.plan.callerKey
            let oldToken = try await cluster.token(of: office)
            try await eventually("the token is published") {
                try await cluster.redis.run("GET", "office-token") == oldToken
            }
            let login = try await node.get("/cgi-bin/gettoken?corpid=wwfirst&corpsecret=\(key)")
            let oldPass = try #require(login["access_token"])

            try cluster.reload(replacing: "wwfirst", with: "wwsecond")
            try await eventually(node, shows: "does not recognize this appid or corpid")

            let read = try await node.get("/token?appid=\(office)")
            #expect(read.status == 503)
            let callWithKey = try await node.get("/cgi-bin/get_api_domain_ip?access_token=\(key)")
            #expect(callWithKey.text.contains(#""errcode":-1"#))
            let callWithOldPass = try await node.get("/cgi-bin/get_api_domain_ip?access_token=\(oldPass)")
            #expect(callWithOldPass["errcode"] == "42001")
            try await eventually("the published copy is gone") {
                try await cluster.redis.run("EXISTS", "office-token") == "0"
            }
        }
    }

    private func waitUntilNodeBDiffers(in cluster: Cluster) async throws {
        for node in cluster.nodes {
            let others = node.name == "b" ? "a, c" : "b"
            try await eventually(node.http, shows: "configured differently on node \(node.name) than on \(others)")
        }
    }
}
