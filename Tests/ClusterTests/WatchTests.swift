import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Tokens that end early, although no node of the cluster replaced them and no caller reports them.
    @Suite struct WatchTests {
        @Test func earlyDeath_OnEveryLine_IsNoticedAndReplaced_WithOneAlarm() async throws {
            var plan = ClusterPlan()
            plan.apps.append(.init("ww-office", .weCom))
            plan.watch = "2s"
            try await AlarmReceiver.with { receiver in
                plan.webhook = receiver.url
                try await withCluster(plan) { cluster in
                    var old: [String] = []
                    for app in plan.apps { old.append(try await cluster.token(of: app)) }
                    // Only the two newest classic tokens live.
                    for _ in 1...2 { try cluster.wechat.rotateExternally(plan.apps[0].id) }
                    try await forceRefresh(plan.apps[1], at: cluster.wechat)
                    try cluster.wechat.revoke(plan.apps[2].id)
                    let ended = ContinuousClock.now
                    for (app, old) in zip(plan.apps, old) { try await cluster.awaitToken(of: app, replacing: old) }
                    #expect(.now - ended < .seconds(3) + slack)

                    try await eventually("an alarm names each app", within: .seconds(90)) {
                        try receiver.raised("external-rotation").count >= plan.apps.count
                    }
                    try await hold("each token is checked again", for: .seconds(3))
                    let named = try receiver.raised("external-rotation").compactMap(\.appid)
                    #expect(named.sorted() == plan.apps.map(\.id).sorted())
                }
            }
        }

        @Test func nodeWithAnotherDatabase_IsSuspectedOnThePage() async throws {
            var plan = ClusterPlan(overlap: .seconds(5), apps: [.init("wx-classic", .classic)])
            (plan.nodes, plan.watch) = (2, "2s")
            try await withCluster(plan) { cluster in
                let redis = "redis://127.0.0.1:\(cluster.redis.port)"
                try cluster.nodes[1].configure(replacing: redis, with: redis + "/1")
            } _: { cluster in
                for node in cluster.nodes {
                    try await eventually("\(node.name) says so", within: .seconds(60), every: .milliseconds(500)) {
                        try await cluster.page("/", of: node).contains(/(another|different) Redis/)
                    }
                }
            }
        }

        /// What another program that knows the AppSecret may do.
        private func forceRefresh(_ app: ClusterPlan.App, at wechat: WeChatSimulatorServer) async throws {
            var question = try Question.post("/cgi-bin/stable_token", [:], key: "none")
            question.body = """
                {"grant_type":"client_credential","appid":"\(app.id)","secret":"\(app.secret)","force_refresh":true}
                """
            try #require(try await ask(wechat.port, question).token != nil)
        }
    }
}
