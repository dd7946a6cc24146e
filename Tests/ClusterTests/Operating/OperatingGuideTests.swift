import ClusterObservation
import KeeperCore
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// The operating guide is true: all that it has one type is typed, in its order, while callers read.
    @Suite(.serialized) struct OperatingGuideTests {
        /// Those of the guide.
        private static let shop = ClusterPlan.App("wx0123456789abcdef", .classic)
        private static let news = ClusterPlan.App("wxfedcba9876543210", .stable, hasTrueSecret: false, isRead: false)

        private static var plan: ClusterPlan {
            var plan = ClusterPlan(overlap: .seconds(300), apps: [shop, .init("wx-stable", .stable), news])
            plan.apps[2].publish = ["seed"]
            return plan
        }

        @Test func everythingThatItHasOneType_IsNoticedByNoCaller() async throws {
            let guide = try OperatingGuide()
            let oldKey = FreshSecret.draw("orders")
            try await withCluster(
                Self.plan,
                furnishedBy: { cluster in
                    // The last app has another server so far.
                    try await cluster.write(Array(cluster.plan.apps.dropLast()))
                    try await Operator(cluster, oldKey: oldKey).furnish(appSecret: "\(Self.shop.id).secret")
                }
            ) { cluster in
                var person = Operator(cluster, oldKey: oldKey)
                let (verdict, issues) = try await cluster.trial("the operating guide") { trial in
                    for procedure in guide.procedures {
                        print("  \((ContinuousClock.now - trial.start).wholeMilliseconds) ms: \(procedure.title)")
                        try await prepare(procedure, for: &person, in: cluster)
                        for step in procedure.steps {
                            try await person.follow(step)
                            try await expectGoodKeys(of: person, in: cluster)
                        }
                    }
                    return trial.checker.calls.filter { $0.outcome == .issued && $0.caller.node != nil }
                }
                #expect(verdict.reads > 0 && verdict.failedReads == 0, "\(verdict)")
                #expect(verdict.deadTokens + verdict.overtakenTokens == 0, "\(verdict)")
                #expect(verdict.overlaps == 0, "\(verdict)")
                // By the new AppSecret, and by the cluster that has another secret; the stable line repeats its token.
                #expect(issues.map(\.appID) == [Self.shop.id, Self.shop.id, Self.news.id], "\(issues)")
                let clusters = try await cluster.redis.run("--scan", "--pattern", "wxkeeper:*")
                    .matches(of: /\x7B(.+?)\x7D/).map { String($0.1) }
                #expect(Set(clusters) == ["prod-2"], "what the old cluster has left is gone")
            }
        }

        /// What no command does: somebody resets an AppSecret, or has another server.
        private func prepare(
            _ procedure: OperatingGuide.Procedure, for person: inout Operator, in cluster: Cluster
        ) async throws {
            switch procedure.title {
            case "The AppSecret":
                let renewed = ClusterPlan.App(Self.shop.id, .classic)
                try cluster.wechat.update(renewed.simulated)
                // The old one is void at once, and that stops whoever asks.
                let refusal = try await cluster.operate("refresh", ["appid": renewed.id], at: cluster.nodes[0].port)
                #expect(refusal.fields.errcode == 40125, "\(refusal.body)")
                person.copied = renewed.secret
            case "From a server that fetches alone":
                var app = Self.news
                app.hasTrueSecret = true
                try cluster.wechat.update(app.simulated)
                try await person.startPredecessor(app, in: cluster)
            default:
                break
            }
        }

        /// The client whose key is changed always has a good one, and programs that read Redis a token that lives.
        private func expectGoodKeys(of person: Operator, in cluster: Cluster) async throws {
            for node in cluster.nodes where await node.status("/readyz") == 200 {
                let question = "/token?appid=\(Self.shop.id)"
                var isGood = false
                for key in [person.newKey, person.oldKey] where !isGood && !key.isEmpty {
                    isGood = try await ask(node.port, .get(question, key: key)).status == 200
                }
                #expect(isGood, "\(node.name) knows neither key")
            }
            guard person.predecessor != nil else { return }
            let published = try await cluster.publishedToken()
            #expect(cluster.life(of: published) == .going)
        }

        /// Redis is lost for good, and another has another address.
        @Test(.enabled(if: isLong)) func anotherRedis_IsTaken_NodeByNode() async throws {
            let plan = ClusterPlan(overlap: .seconds(30), apps: [Self.shop])
            let furnish = { (cluster: Cluster) in
                try await Operator(cluster, oldKey: "").furnish(appSecret: "\(Self.shop.id).secret")
            }
            try await withCluster(plan, furnishedBy: furnish) { cluster in
                var person = Operator(cluster, oldKey: "")
                // Who and where one is.
                try await person.follow(try #require(OperatingGuide().procedures.first?.steps.first))
                let port = try await FreePorts.take()
                let arguments = ["--port", "\(port)", "--save", "", "--dir", cluster.folder.path]
                _ = try await cluster.children.start("redis-server", arguments, name: "other Redis")
                try await cluster.redis.kill()
                try await eventually("the lease runs out") { try await cluster.leader() == nil }
                let (verdict, _) = try await cluster.trial("Redis lost, another one taken") { _ in
                    try await person.follow(.configuration("cluster: { redis: \"redis://127.0.0.1:\(port)\" }"))
                    let restart = ["sudo systemctl restart wxkeeper", "until wxkeeper health; do sleep 1; done"]
                    try await person.follow(.commands(restart, .everywhere))
                }
                #expect(verdict.reads > 0 && verdict.failedReads == 0, "\(verdict)")
                #expect(verdict.deadTokens + verdict.overtakenTokens + verdict.overlaps == 0, "\(verdict)")
                #expect(verdict.issues == 1, "\(verdict)")
            }
        }

        @Test func everyAlarm_HasItsPlace() throws {
            let page = try OperatingGuide().text
            for alarm in Alarm.Kind.allCases { #expect(page.contains("`\(alarm.rawValue)`"), "\(alarm)") }
        }
    }
}
