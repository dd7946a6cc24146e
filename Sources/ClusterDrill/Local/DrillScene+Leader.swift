internal import ClusterObservation
internal import LocalCluster
internal import Subprocess

// What happens to the leader.
extension DrillScene {
    func killLeader() async throws {
        let leader = try await cluster.awaitLeader()
        let killed = journal.fault("\(leader.name) is killed (SIGKILL)")
        try leader.send(.kill)
        try await takeover(from: leader, since: killed)
        try await refreshIsAnswered(since: killed)
        try await eventually("\(leader.name) is started again") { await leader.status("/livez") == 200 }
        journal.healed("\(leader.name) is up again")
        try await cluster.awaitHealth()
    }

    func pauseLeader() async throws {
        let leader = try await cluster.awaitLeader()
        let frozen = journal.fault("\(leader.name) is frozen (SIGSTOP)")
        try leader.send(.suspend)
        try await takeover(from: leader, since: frozen)
        try await hold("the leader stands still for ten seconds", for: frozen + .seconds(10) - .now)
        let calls = checker.calls(by: leader)
        journal.healed("\(leader.name) wakes (SIGCONT)")
        try leader.send(.resume)
        try await eventually("the old leader follows", within: .seconds(2)) { await leader.follows() }
        try await refreshIsAnswered(since: frozen)
        try await cluster.awaitHealth()
        if checker.calls(by: leader) != calls { journal.find("the leader that was frozen called WeChat afterwards") }
    }

    func stepDown() async throws {
        let leader = try await cluster.awaitLeader()
        let asked = journal.fault("\(leader.name) is asked to step down")
        async let answer = cluster.operate("step-down", [:], at: leader.port)
        let successor = try await takeover(from: leader, since: asked)
        journal.healed("\(successor.name) leads")
        let status = try await answer.status
        if status != 200 { journal.find("step-down was answered \(status)") }
        try await refreshIsAnswered(since: asked)
    }

    /// With another program it is an upgrade to that and the way back, each as `docs/operating.md` wants it.
    func rollingRestart() async throws {
        guard let other = programs.other else {
            for node in cluster.nodes { try await restart(node) }
            return
        }
        for program in [other, programs.own] {
            let leader = try await cluster.awaitLeader()
            for node in cluster.nodes where node !== leader { try await restart(node, as: program) }
            try await restart(leader, as: program)
        }
    }

    private func restart(_ node: ClusterNode, as program: DrillProgram? = nil) async throws {
        let (process, led) = (try node.process, await node.leads())
        let asked = journal.fault("\(node.name) is stopped (SIGTERM)")
        try node.askToLeave()
        if led { try await takeover(from: node, since: asked) }
        let ending = try await process.ended(within: .seconds(10))
        if ending != .exited(0) { journal.find("\(node.name) ended with \(ending)") }
        if let program { journal.note(node.name, runs: program.name) }
        try await node.start(as: program?.path)
        journal.healed("\(node.name) is started again" + (program.map { " as \($0.name)" } ?? ""))
        try await cluster.awaitHealth()
    }
}
