import ClusterObservation
import LocalCluster
import Subprocess
import Testing
import WeChatSimulator

extension ClusterTests {
    /// `node.tls` and `node.peers-ca`: callers, the load balancer and nodes come by TLS, some callers by certificate.
    @Suite struct TLSTests {
        private static var plan: ClusterPlan {
            var plan = ClusterPlan.quickToStart
            plan.hasTLS = true
            return plan
        }

        @Test func readsAndReports_WorkByTLS_AndNotWithoutIt() async throws {
            try await withCluster(Self.plan) { cluster in
                let app = cluster.plan.apps[0]
                let leader = try await cluster.awaitLeader()
                let follower = try #require(cluster.nodes.first { $0 !== leader })
                let old = try await cluster.token(of: app, from: follower.port)
                try cluster.wechat.revoke(app.id, line: app.line)
                // The follower asks the leader, and wants to see its certificate.
                let answer = try await cluster.refresh(app, reporting: old, at: follower.port)
                #expect(answer.status == 200 && answer.fields.refreshed == true, "\(answer.status)")
                try await cluster.awaitToken(of: app, replacing: old)
                await Trust.$current.withValue(nil) {
                    await #expect(throws: (any Error).self) { try await cluster.token(of: app, from: follower.port) }
                }
            }
        }

        @Test func caller_ComesByCertificate_UntilAReloadBelievesAnotherAuthority() async throws {
            var plan = Self.plan
            plan.nodes = 1
            try await withCluster(plan) { cluster in
                let node = cluster.nodes[0]
                let question = Question.get("/token?appid=\(plan.apps[0].id)")
                let old = try await Self.caller(of: cluster, by: try #require(cluster.certificate), as: "old")
                try await Trust.$current.withValue(old) {
                    try await Connection.open(to: node.port) { connection in
                        #expect(try await connection.ask(question).status == 200)
                        let authority = try await Certificate.make(for: "IP:127.0.0.1", in: cluster.folder)
                        let new = try await Self.caller(of: cluster, by: authority, as: "new")
                        try node.send(.terminalClosed)
                        try await eventually("the node believes the new authority") {
                            await Trust.$current.withValue(new) { try? await ask(node.port, question) }?.status == 200
                        }
                        #expect(try await connection.ask(question).status == 200, "the old connection goes on")
                    }
                }
                let forgotten = try Trust(
                    authorities: "\(cluster.folder.path)/tls.pem",
                    showing: ("\(cluster.folder.path)/old.pem", "\(cluster.folder.path)/old-key.pem"))
                await Trust.$current.withValue(forgotten) {
                    await #expect(throws: (any Error).self) { try await ask(node.port, question) }
                }
            }
        }

        /// Somebody for whom `authority` vouches, which is also who the node is believed to be.
        private static func caller(
            of cluster: Cluster, by authority: Certificate, as file: String
        ) async throws -> Trust {
            let own = try await Certificate.make(
                for: "URI:\(NodeConfiguration.callerName)", in: cluster.folder, as: file, by: authority)
            return try Trust(authorities: authority.path, showing: (own.path, own.keyPath))
        }

        @Test func anotherCertificate_IsShownAfterAReload_AndEndsNoConnection() async throws {
            var plan = Self.plan
            plan.nodes = 1
            try await withCluster(plan) { cluster in
                let node = cluster.nodes[0]
                let question = Question.get("/token?appid=\(plan.apps[0].id)", key: cluster.secrets.shop)
                try await Connection.open(to: node.port) { connection in
                    // The later ones are recognised, and answered before anybody parses them.
                    for _ in 0..<5 { #expect(try await connection.ask(question).status == 200) }
                    let next = try await Certificate.make(for: "IP:127.0.0.1", in: cluster.folder)
                    try node.send(.terminalClosed)
                    let trust = try Trust(authorities: next.path)
                    try await eventually("the node shows its new certificate") {
                        await Trust.$current.withValue(trust) { await node.status("/livez") == 200 }
                    }
                    #expect(try await connection.ask(question).status == 200, "the old connection goes on")
                }
                #expect(await node.status("/livez") == nil, "the old certificate is not shown any more")
            }
        }
    }
}
