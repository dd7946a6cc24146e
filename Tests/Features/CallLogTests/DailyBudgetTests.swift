import Alarms
import Basics
import FoundationEssentials
import HTTPServer
import KeeperConfiguration
import Localization
import Storage
import TestSupport
import Testing

@testable import CallLog

@Suite(.throttled) struct DailyBudgetTests {
    private let node = DailyBudgets()
    private let peer = DailyBudgets()

    @Test func `calls over the budget are rejected and not counted, so raising it helps`() {
        #expect(node.admitted(of: 50, budget: 10) == 10)
        #expect(node.admitted(of: 50, budget: 15) == 5)
    }

    @Test func `a budget that is set during the day includes the earlier calls`() {
        #expect(node.admitted(of: 7, budget: nil) == 7)
        #expect(node.admitted(of: 7, budget: 10) == 3)
    }

    @Test func `the budget is renewed at midnight in Beijing, even if a peer's clock is behind`() throws {
        let midnight = try #require(Date(rfc3339: "2027-01-31T16:00:00Z"))
        #expect(node.admitted(of: 20, at: midnight - 2) == 10)
        #expect(node.admitted(of: 20, at: midnight - 1) == 0)

        node.adopt(peers: [node.report(about: [shop(budget: 10)], at: midnight - 1)], at: midnight)

        #expect(node.admitted(of: 20, at: midnight) == 10)
    }

    @Test func `nodes and restarted nodes share a budget, however often they exchange their counts`() throws {
        node.admitted(of: 3)
        peer.admitted(of: 4)
        let restarted = DailyBudgets()

        for _ in 1...2 {
            try node.learn(from: peer)
            try peer.learn(from: node)
            try restarted.learn(from: node)
        }

        #expect([node, peer, restarted].map { $0.admitted(of: 10) } == [3, 3, 3])
    }

    @Test func `pending calls hold the budget on every node, and free it if they are not sent`() throws {
        let client = shop(budget: 1)
        try node.begin(by: client, at: noon)
        try peer.learn(from: node)

        for budgets in [node, peer] {
            let rejection = #expect(throws: APIError.self) { try budgets.begin(by: client, at: noon) }
            #expect(rejection?.errcode == -1)
            #expect(budgets.alarms(about: [client], at: noon).isEmpty)
        }

        node.end(by: client, wasSent: false, at: noon)
        try peer.learn(from: node)
        #expect([node, peer].map { $0.admitted(of: 2, budget: 1) } == [1, 1])
    }

    @Test func `the tallies that rc2 stored are adopted, and their records deleted`() async throws {
        try await withStore { store in
            let day = BeijingDay(of: noon)
            let ids = [day.number, day.number - 1].map { keyring.id(of: ["tally", "shop", "\($0 % 2)"]) }
            let table = [["18446744073709551615", "3"], ["7", "4", "later"]]
            for (age, id) in ids.enumerated() {
                let text = keyring.encryptTable(table + [["\(age)", "1"]], context: "tally \(day.number - age) shop")
                _ = try await store.replace([RecordSwap(id: id, old: "", new: text)])
            }

            node.merge(try await LegacyTallies(store: store, keyring: keyring).take(of: ["shop"], on: day), at: noon)

            #expect(node.admitted(of: 10) == 2)
            #expect(try await store.keyUses(of: ids) == ["", ""])
        }
    }

    @Test func `a client that has used up its budget gets an alarm, however many others are running low`() throws {
        let clients = (100...200).map { shop("client\($0)", budget: $0 == 200 ? 4 : 5) }
        for client in clients {
            for _ in 1...4 {
                try node.begin(by: client, at: noon)
                node.end(by: client, wasSent: true, at: noon)
            }
        }

        #expect(node.alarms(about: clients, at: noon).first?.subject.name == "client200")
    }

    @Test(arguments: [(7, nil), (8, "has used 80%"), (10, "has used up")])
    func `the alarm warns at four fifths, and changes when the budget is used up`(calls: Int, text: String?) {
        node.admitted(of: calls)

        let alarms = node.alarms(about: [shop(budget: 10)], at: noon).map { $0.message.sentence(in: .english) }

        #expect(alarms.map { $0.contains(text ?? "") } == (text == nil ? [] : [true]))
    }

    /// Never edit the sample.
    @Test func `the encoded report is stable, and ignores later fields`() throws {
        let json = #"{"day":20000,"later":1,"pending":{"shop":2},"sent":{"shop":[18446744073709551615,3,7,4]}}"#

        let report = try JSON.decode(BudgetReport.self, from: json.utf8)

        let tally = CallTally(counts: [.max: 3, 7: 4])
        #expect(report == BudgetReport(day: 20_000, sent: ["shop": tally], pending: ["shop": 2]))
    }
}

private func shop(_ id: String = "shop", budget: Int?) -> Client {
    var client = Client(id: id, key: Secret("key"), apps: nil, permissions: [.call])
    client.limits.dailyCalls = budget
    return client
}

extension DailyBudgets {
    /// Tries to send some calls, and returns how many were admitted.
    @discardableResult
    fileprivate func admitted(of count: Int, budget: Int? = 10, at time: Date = noon) -> Int {
        let client = shop(budget: budget)
        return (0..<count).count { _ in
            guard (try? begin(by: client, at: time)) != nil else { return false }
            end(by: client, wasSent: true, at: time)
            return true
        }
    }

    fileprivate func learn(from peer: DailyBudgets) throws {
        let json = JSON.encode(peer.report(about: [shop(budget: 10)], at: noon))
        adopt(peers: [try JSON.decode(BudgetReport.self, from: json)], at: noon)
    }
}
