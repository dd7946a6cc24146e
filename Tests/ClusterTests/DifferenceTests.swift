import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// The nodes' configurations are not the same.
@Suite(.serialized) struct DifferenceTests {
    private static let shop =
        #"{ id: shop, key: { value: "0123456789abcdef0123456789abcdef" }, apps: all, can: [read] }"#

    @Test func everyPageNamesWhatOneNodeHasDifferently() async throws {
        try await withCluster {
            $0.clients = [Self.shop]
        } do: { cluster in
            let odd = try await cluster.follower()
            let changes = [
                ("id: shop", "id: leaked", "client leaked is configured on node \(odd.name), but not on"),
                ("0123456789abcdef0123", "3210456789abcdef0123", "client shop has different keys"),
                ("can: [read] }", "can: [read, operate] }", "client shop has different rights"),
                ("can: [read] }", "can: [read], from: [10.0.0.0/8] }", "client shop has different rights"),
                (cluster.plan.apps[0].secret, "another-secret-0123456789", "app \(stable) has a different AppSecret"),
                ("api: stable", "api: stable, drop-in: appsecret", "app \(stable) has different settings"),
            ]
            for (old, new, words) in changes {
                try odd.configure(replacing: old, with: new)
                odd.send(.hangUp)
                let start = ContinuousClock.now
                for node in cluster.nodes { try await eventually(node.http, shows: words) }
                #expect(.now - start < .seconds(10))
                try odd.configure(replacing: new, with: old)
                odd.send(.hangUp)
                for node in cluster.nodes { try await eventually(node.http, shows: "everything is working") }
            }
        }
    }

    @Test func aKeyThatOneNodeKeepsIsNamedWithoutRedisToo() async throws {
        try await withCluster {
            $0.clients = [Self.shop]
        } do: { cluster in
            for node in cluster.nodes { try await eventually(node.http, shows: #""name":"c""#) }
            await cluster.redis.stop()
            for node in cluster.nodes.dropLast() {
                try node.configure(replacing: "  - " + Self.shop, with: "")
                node.send(.hangUp)
            }
            for node in cluster.nodes { try await eventually(node.http, shows: "client shop is configured on node c") }
        }
    }

    @Test func leaderWithAnOldSecretHandsOverAndTheDeadTokenIsReplaced() async throws {
        try await withCluster { cluster in
            let leader = try await cluster.leader()
            let updated = try await cluster.follower()
            let old = try await cluster.token(of: stable)
            cluster.wechat.put(SimulatedApp(id: stable, secret: "the-new-secret-0123456789"))
            cluster.wechat.revoke(stable)
            try updated.configure(replacing: cluster.plan.apps[0].secret, with: "the-new-secret-0123456789")
            updated.send(.hangUp)

            let start = ContinuousClock.now
            try await leader.http.report(old, of: stable)
            try await cluster.token(of: stable, after: old)
            #expect(.now - start < .seconds(10))
            #expect(await updated.isLeader)
        }
    }

    @Test func nothingOfThePreviousCorporationIsServedOrUsed() async throws {
        try await withCluster {
            $0.nodes = 1
            $0.apps = [.init("office", .wecom, corporation: "wwfirst", settings: "publish: [{ key: office-token }]")]
        } do: { cluster in
            let node = cluster.nodes[0]
            let old = try await cluster.token(of: "office")
            try await eventually("the token is published") { try await cluster.redis.run("GET", "office-token") == old }
            let login = "/cgi-bin/gettoken?corpid=wwfirst&corpsecret=\(cluster.plan.callerKey)"
            let pass = try #require(try await node.http.get(login)["access_token"])

            try cluster.reload(replacing: "wwfirst", with: "wwsecond")
            try await eventually(node.http, shows: "does not know this appid or corpid")
            #expect(try await node.http.get("/token?appid=office").status == 503)
            let call = try await node.http.get("/cgi-bin/get_api_domain_ip?access_token=\(cluster.plan.callerKey)")
            #expect(call.text.contains(#""errcode":-1"#))
            #expect(try await node.http.get("/cgi-bin/get_api_domain_ip?access_token=\(pass)")["errcode"] == "42001")
            try await eventually("the published copy is gone") {
                try await cluster.redis.run("EXISTS", "office-token") == "0"
            }
        }
    }
}
