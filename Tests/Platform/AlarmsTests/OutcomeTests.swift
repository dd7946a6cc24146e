import KeeperConfiguration
import KeeperCore
import Localization
import Testing

@testable import Alarms
@testable import NodeFixtures

@Suite struct OutcomeTests {
    /// Three nodes behind a round-robin balancer, with a fake clock.
    private struct Cluster {
        var tables = [OutcomeTable](repeating: OutcomeTable(), count: 3)
        var now = Instant.origin
        var turn = 0
        var detector = FailureDetector()
        var tracker = AlarmTracker()

        /// Sends requests at every step, each time to the next node.
        mutating func run(for seconds: Int, every step: Int = 5, _ requests: (_ node: Int) -> [RequestOutcome]) {
            for _ in 0..<seconds / step {
                turn = (turn + 1) % tables.count
                for outcome in requests(turn) {
                    tables[turn].add(outcome, at: now)
                }
                now = now + .seconds(step)
                let before = tables
                for node in tables.indices {
                    tables[node].update(following: before.indices.filter { $0 != node }.map { before[$0] }, at: now)
                }
            }
        }

        mutating func alarms() throws -> [Alarm] {
            let named = tables.enumerated().map { (NodeName("n\($0)"), $1.relative(to: now)) }
            let directory = Directory(try makeConfiguration(""))
            return detector.check(Dictionary(uniqueKeysWithValues: named), directory: directory)
        }

        /// Fails these clients' requests for six minutes, and returns what the webhook receives.
        mutating func reports(whileFailing clients: [String]) throws -> [AlarmReport.State] {
            var states: [AlarmReport.State] = []
            for _ in 1...12 {
                run(for: 30) { _ in clients.map { failed(by: .client(id: $0)) } }
                let due = try alarms().filter { !$0.isConsoleOnly }
                let reports = tracker.due(due, unowned: [], at: now)
                tracker.recordSuccess(reports, at: now)
                states += reports.map(\.state)
            }
            return states
        }
    }

    private var cluster = Cluster()

    @Test(arguments: [1, 10, 30])
    mutating func `failing logins are red after a minute and sent after five, although reads work`(step: Int) throws {
        let requests = [failed(), served(app: "wx2"), served(.token), served(.token)]
        cluster.run(for: 30, every: step) { _ in requests }
        #expect(try cluster.alarms().isEmpty)

        cluster.run(for: 60, every: step) { _ in requests }
        let message = try #require(try cluster.alarms().first).message
        #expect(message.severity == .critical)
        #expect(message.text().hasPrefix("logins are failing for client shop (wx1)"))
        #expect(message.sentence().hasSuffix("broken; fix it"))

        cluster.run(for: 180, every: step) { _ in requests }
        #expect(try cluster.alarms().map(\.isConsoleOnly) == [true])
        cluster.run(for: 60, every: step) { _ in requests }
        #expect(try cluster.alarms().map(\.isConsoleOnly) == [false])
    }

    @Test mutating func `the alarm clears soon after requests are served again`() throws {
        cluster.run(for: 400) { _ in [failed()] }
        try #require(try cluster.alarms().count == 1)
        cluster.run(for: 15) { _ in [served()] }
        #expect(try cluster.alarms().isEmpty)
    }

    @Test mutating func `the alarm does not flap while half of the requests fail`() throws {
        var random = SplitMix64(seed: 1)
        cluster.run(for: 400) { _ in [failed(), failed(), served()] }
        for _ in 1...100 {
            cluster.run(for: 5) { _ in (1...3).map { _ in Bool.random(using: &random) ? failed() : served() } }
            try #require(try cluster.alarms().map(\.isConsoleOnly) == [false])
        }
    }

    @Test mutating func `no all-clear is sent for a failing program when another joins or leaves its alarm`() throws {
        #expect(try cluster.reports(whileFailing: ["shop"]) == [.raised])
        #expect(try cluster.reports(whileFailing: ["crm", "shop"]) == [.raised])
        #expect(try cluster.reports(whileFailing: ["shop"]) == [])
        #expect(try cluster.reports(whileFailing: []) == [.cleared, .cleared])
    }

    @Test mutating func `the alarm clears when the program has gone away`() throws {
        cluster.run(for: 400) { _ in [failed()] }
        cluster.run(for: 35) { _ in [] }
        #expect(try cluster.alarms().isEmpty)
    }

    @Test mutating func `two bursts of failures raise no alarm`() throws {
        cluster.run(for: 10) { _ in [failed(), failed()] }
        cluster.run(for: 400) { _ in [] }
        cluster.run(for: 10) { _ in [failed(), failed()] }
        #expect(try cluster.alarms().isEmpty)
    }

    @Test(arguments: ["wx1", nil])
    mutating func `a minority of failures raises no alarm, even if their app is unknown`(app: String?) throws {
        cluster.run(for: 400) { _ in [failed(app: app), served(), served()] }
        #expect(try cluster.alarms().isEmpty)
    }

    @Test(arguments: [(5, 0), (25, 1)])
    mutating func `timeouts count from when their requests arrived`(seconds: Int, alarmCount: Int) throws {
        var timeout = failed(.call)
        timeout.wait = .seconds(55)
        cluster.run(for: seconds) { _ in [timeout, timeout] }
        cluster.run(for: 20) { _ in [] }
        #expect(try cluster.alarms().count == alarmCount)
    }

    @Test mutating func `user errors are shown only if many requests in a row get one, and are never sent`() throws {
        var badCode = served()
        badCode.userError = failed().failure
        cluster.run(for: 400) { _ in [badCode, badCode, served()] }
        cluster.run(for: 150, every: 30) { _ in [badCode] }
        #expect(try cluster.alarms().isEmpty)

        cluster.run(for: 400) { _ in [badCode, served(app: "wx2")] }
        #expect(try cluster.alarms().map(\.isConsoleOnly) == [true])
    }

    @Test mutating func `a node that alone fails every request is named`() throws {
        cluster.run(for: 90) { node in [node == 2 ? failed() : served()] }
        #expect(try cluster.alarms().first?.message.text().contains("on node n2") == true)
    }

    @Test mutating func `fifty programs with one cause share one alarm`() throws {
        cluster.run(for: 90, every: 10) { _ in (1...50).map { failed(by: .client(id: "c\($0)"), advice: "fix c\($0)") }
        }
        #expect(try cluster.alarms().count == 1)
    }

    @Test mutating func `guessed keys are never sent to the webhook, but a repeated one is`() throws {
        var guesses = 0
        func guess() -> RequestOutcome {
            guesses += 1
            return failed(by: .unknown(address: "10.0.0.2", credential: "\(guesses)"))
        }
        cluster.run(for: 330, every: 30) { _ in (1...300).map { _ in guess() } }
        #expect(try cluster.alarms().map(\.isConsoleOnly) == [true])
        #expect(cluster.tables.allSatisfy { $0.rows.count <= OutcomeTable.maxRowsPerPool + 1 })

        let stale = failed(by: .unknown(address: "10.0.0.2", credential: "stale"))
        cluster.run(for: 330, every: 15) { _ in (1...10).map { _ in guess() } + [stale] }
        #expect(try cluster.alarms().map(\.isConsoleOnly) == [false])
    }

    @Test mutating func `a flood of unknown callers does not hide a client`() throws {
        let flood = (1...300).map { failed(by: .unknown(address: "\($0)", credential: "guess")) }
        cluster.run(for: 90, every: 30) { _ in flood + [failed()] }
        #expect(cluster.tables.allSatisfy { $0.rows.keys.contains { $0.program == .client(id: "shop") } })
    }

    @Test mutating func `forged pushes raise no alarm while genuine ones arrive`() throws {
        let forged = failed(.push, by: .weChat(isVerified: false))
        let genuine = RequestOutcome(of: .push, by: .weChat(isVerified: true), app: "wx1", failure: nil)
        cluster.run(for: 400) { _ in [forged, forged, genuine] }
        #expect(try cluster.alarms().isEmpty)
    }
}

private func served(_ kind: RequestOutcome.Kind = .login, app: String = "wx1") -> RequestOutcome {
    RequestOutcome(of: kind, by: .client(id: "shop"), app: app, failure: nil)
}

private func failed(
    _ kind: RequestOutcome.Kind = .login,
    by program: RequestOutcome.Program = .client(id: "shop"),
    app: String? = "wx1",
    advice: String = "fix it"
) -> RequestOutcome {
    let summary = Localized(verbatim: "broken")
    let cause = Message(code: "broken", severity: .info, summary: summary, advice: Localized(verbatim: advice))
    return RequestOutcome(of: kind, by: program, app: app, failure: cause)
}
