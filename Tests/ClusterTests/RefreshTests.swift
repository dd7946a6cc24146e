import ClusterObservation
import LocalCluster
import Testing
import WeChatSimulator

extension ClusterTests {
    /// Callers report tokens, and operators order new ones.
    @Suite struct RefreshTests {
        @Test func reports_RotateOnceIfTheTokenIsDead_AndNeverOtherwise() async throws {
            let plan = ClusterPlan()
            try await withCluster(plan) { cluster in
                for app in plan.apps {
                    let first = try await cluster.token(of: app)
                    let alive = try await cluster.report(first, of: app, "live token, \(app.line.rawValue)")
                    #expect(alive.issues == 0 && alive.calls < 10)
                    #expect(alive.tokens == [first])

                    // WeChat's word that it lives answers everybody for as long.
                    try await hold("nobody has asked again", for: .milliseconds(2_100))
                    try cluster.wechat.revoke(app.id, line: app.line)
                    let dead = try await cluster.report(first, of: app, "dead token, \(app.line.rawValue)")
                    #expect(dead.issues == 1)
                    #expect(dead.tokens.count == 1)
                    #expect(!dead.tokens.contains(first))
                    #expect(dead.tokens.allSatisfy(cluster.isAlive))

                    let older = try await cluster.report(first, of: app, "older token, \(app.line.rawValue)")
                    #expect(older.calls == 0)
                    #expect(older.tokens == dead.tokens)
                }
                #expect(Checker(cluster).overlaps == 0)
            }
        }

        @Test func deadToken_IsReplaced_ThoughWeChatRefusesToCheckIt() async throws {
            // Only a token older than the overlap is replaced on a caller's word.
            try await withCluster(ClusterPlan(overlap: .seconds(5))) { cluster in
                let checker = Checker(cluster)
                try cluster.wechat.arm(.init(.error(.init(code: 45009, text: "quota"))), endpoint: .domainIP)
                for app in cluster.plan.apps {
                    let old = try await cluster.token(of: app)
                    try cluster.wechat.revoke(app.id)
                    let new = try await cluster.replacements(of: old, of: app, within: .seconds(30))
                    #expect(new.allSatisfy(cluster.isAlive) && checker.issues(of: app) == 1)
                }
            }
        }

        @Test func order_AsksWeChatAtOnce_AfterTheAllowListIsMended() async throws {
            var plan = ClusterPlan()
            plan.nodes = 1
            try await withCluster(plan) { cluster in
                for app in plan.apps {
                    let checker = Checker(cluster)
                    try cluster.wechat.arm(.init(.error(.init(code: 40164, text: "invalid ip 192.0.2.1"))))
                    let refused = try await cluster.operate("refresh", ["appid": app.id], at: cluster.front)
                    #expect(refused.status == 502 && refused.body.contains("40164"))
                    cluster.wechat.clearFaults()
                    let answer = try await cluster.operate("refresh", ["appid": app.id], at: cluster.front)
                    #expect(answer.status == 200 && checker.issues == 1, "\(app.id)")
                }
            }
        }
    }
}

/// What came of many reports of one token.
private struct Outcome {
    var tokens: Set<String>
    var issues: Int
    /// Calls that named the app or its token, of any kind.
    var calls: Int
}

extension Cluster {
    private static let callers = isLong ? 200 : 45

    /// Reports a token from many callers at once; each must get a token.
    fileprivate func report(_ token: String, of app: ClusterPlan.App, _ what: String) async throws -> Outcome {
        let checker = Checker(self)
        let start = ContinuousClock.now
        let answers = try await withThrowingTaskGroup(of: Answer.self) { group in
            for number in 0..<Self.callers {
                let port = nodes[number % nodes.count].port
                group.addTask { try await refresh(app, reporting: token, at: port) }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        let wait = (ContinuousClock.now - start).wholeMilliseconds
        let failed = answers.count { $0.status != 200 }
        let calls = checker.calls.count { $0.appID == app.id }
        print(
            """
            fault=\(Self.callers) reports of one \(what) all_answered_ms=\(wait) failed_refreshes=\(failed) \
            issues=\(checker.issues(of: app)) calls=\(calls)
            """)
        for answer in answers where answer.status != 200 { print(answer.status, answer.body) }
        #expect(failed == 0)
        return Outcome(tokens: Set(answers.compactMap(\.token)), issues: checker.issues(of: app), calls: calls)
    }
}
