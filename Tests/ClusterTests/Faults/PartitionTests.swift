import ClusterObservation
import LocalCluster
import Testing

extension ClusterTests {
    /// Ways between nodes, Redis and WeChat are cut.
    @Suite struct PartitionTests {
        /// The reports of callers make the leader ask WeChat whether the token lives.
        @Test func leaderCutFromWeChat_GivesWayOnce_ToWhoeverReachesIt() async throws {
            var plan = ClusterPlan.quickToStart
            plan.isRelayed = true
            try await withCluster(plan) { cluster in
                let leader = try await cluster.awaitLeader()
                let (verdict, takeover) = try await cluster.trial("the leader cut from WeChat") { trial in
                    await leader.links?.wechat.cut()
                    let takeover = try await cluster.takeover(from: leader, since: trial.start)
                    try await trial.refreshIsAnswered(since: .now)
                    await leader.links?.wechat.heal()
                    #expect(await takeover.leader.leads())
                    return takeover
                }
                verdict.expectUnnoticed()
                takeover.expect(atMost: ClusterPlan.reachabilityBound)
                #expect(verdict.terms == 1)
            }
        }

        @Test func allNodesCutFromWeChat_StopHandingOver_AndEveryReadIsAnswered() async throws {
            var plan = ClusterPlan.quickToStart
            plan.timeout = "1s"
            plan.isRelayed = true
            try await withCluster(plan) { cluster in
                let length = Duration.seconds(isLong ? 60 : 14)
                let (verdict, healed) = try await cluster.trial("all nodes cut from WeChat for \(length)") { trial in
                    for node in cluster.nodes { await node.links?.wechat.cut() }
                    try await hold("WeChat is out of reach", for: length)
                    for node in cluster.nodes { #expect(await node.status("/readyz") == 200) }
                    for node in cluster.nodes { await node.links?.wechat.heal() }
                    let healed = ContinuousClock.now
                    try await trial.refreshIsAnswered(since: healed)
                    return ContinuousClock.now - healed
                }
                print("  refresh_answered_after_heal_ms=\(healed.wholeMilliseconds)")
                verdict.expectUnnoticed()
                #expect(verdict.terms < plan.nodes, "each node tries once")
                #expect(healed < .seconds(35))
            }
        }

        @Test func leaderOutOfReachOfTheOthers_FailsTheirRefreshesInTime_AndNoRead() async throws {
            var plan = ClusterPlan.quickToStart
            plan.isRelayed = true
            try await withCluster(plan) { cluster in
                let app = plan.apps[0]
                let leader = try await cluster.awaitLeader()
                let follower = cluster.followers(of: leader)[0]
                let token = try await cluster.token(of: app)
                let (verdict, wait) = try await cluster.trial("followers cut from the leader") { trial in
                    await leader.links?.peers.cut()
                    let asked = ContinuousClock.now
                    let answer = try await cluster.refresh(app, reporting: token, at: follower.port)
                    let wait = ContinuousClock.now - asked
                    #expect(answer.status == 503 && answer.retryAfter != nil, "\(answer.status)")
                    #expect(try await cluster.token(of: app, from: follower.port) == token)
                    #expect(await leader.leads())
                    await leader.links?.peers.heal()
                    try await eventually("a refresh is forwarded again", within: .seconds(10)) {
                        try await cluster.refresh(app, reporting: token, at: follower.port).status == 200
                    }
                    return wait
                }
                print("  refused_after_ms=\(wait.wholeMilliseconds)")
                verdict.expectUnnoticed()
                #expect(verdict.terms == 0)
                #expect(wait < .seconds(11) + slack)
            }
        }

        @Test func nodeCutFromEverything_LeavesTheBalancer_AndReadsOn() async throws {
            // A node checks its classic tokens itself after 70 % of the overlap.
            var plan = ClusterPlan(overlap: .seconds(12))
            plan.isRelayed = true
            let isolatedAfter = Duration.milliseconds(8_400)
            try await withCluster(plan) { cluster in
                let app = plan.apps[0]
                let leader = try await cluster.awaitLeader()
                let lonely = cluster.followers(of: leader)[0]
                let (verdict, wait) = try await cluster.trial("a follower cut from everything") { trial in
                    await cluster.isolate(lonely)
                    try await hold("the node still counts as up to date", for: isolatedAfter - .seconds(1) - slack)
                    #expect(await lonely.status("/readyz") == 200)
                    try await eventually("it says that it is not ready") {
                        await lonely.status("/readyz") == 503
                    }
                    let wait = ContinuousClock.now - trial.start
                    let answer = try await cluster.read(app, from: lonely.port)
                    #expect(answer.status == 200 && answer.token != nil && answer.fields.stale == true)
                    for node in cluster.nodes where node !== lonely { #expect(await node.status("/readyz") == 200) }
                    try await cluster.mend()
                    return wait
                }
                print("  not_ready_after_ms=\(wait.wholeMilliseconds)")
                verdict.expectUnnoticed()
                #expect(verdict.terms == 0)
                #expect(wait < isolatedAfter + .seconds(5) + slack)
            }
        }

    }
}

extension Cluster {
    /// Cuts every way from and to a node.
    fileprivate func isolate(_ node: ClusterNode) async {
        for relay in node.links?.all ?? [] { await relay.cut() }
    }
}
