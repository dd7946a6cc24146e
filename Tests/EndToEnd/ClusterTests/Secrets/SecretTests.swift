import CurlClient
import KeeperCore
import TestSupport
import Testing
import WeChatSimulator

/// Tests that secrets do not leak, and that a node needs the cluster secret to take part.
@Suite(.throttled) struct SecretTests {
    @Test func `no secret appears in Redis, responses or logs`() async throws {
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

    @Test func `a node with the wrong cluster secret reports it and never leads`() async throws {
        try await withCluster { cluster in
            let secret = cluster.plan.clusterSecret
            let misconfigured = try await cluster.follower()
            try await misconfigured.stop()
            try misconfigured.configure(replacing: secret, with: String(secret.reversed()))
            try await misconfigured.start()

            try await eventually(misconfigured.http, shows: "cluster.secret")
            #expect(try await misconfigured.http.get("/readyz").status == 503)

            for node in cluster.nodes where node !== misconfigured {
                try await node.stop()
            }
            try await cluster.redis.run("SET", cluster.redisKey("roster"), "foreign")
            let entry = { try await cluster.redis.run("HGET", cluster.redisKey("nodes"), misconfigured.name) }
            for _ in 1...2 {
                let lastTick = try await entry()
                try await eventually("the node ticks again") { try await entry() != lastTick }
            }
            #expect(try await cluster.redis.run("GET", cluster.redisKey("roster")) == "foreign")
            #expect(try await cluster.redis.run("HGET", cluster.redisKey("lease"), "node") == "")
        }
    }
}
