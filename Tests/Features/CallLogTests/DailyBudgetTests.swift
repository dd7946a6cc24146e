import Alarms
import Basics
import FoundationEssentials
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

    @Test func `the budget is renewed at midnight in Beijing, also in the store`() async throws {
        try await withStore { store in
            let midnight = try #require(Date(rfc3339: "2027-01-31T16:00:00Z"))
            #expect(node.admitted(of: 20, at: midnight - 2) == 10)
            #expect(node.admitted(of: 20, at: midnight - 1) == 0)
            try await node.share(through: store, at: midnight - 1)

            for time in [midnight, midnight + 86_400] {
                try await node.share(through: store, at: time)
                #expect(node.admitted(of: 20, at: time) == 10)
            }
        }
    }

    @Test func `nodes and restarted nodes share a budget, however often they exchange their counts`() async throws {
        try await withStore { store in
            node.admitted(of: 3)
            peer.admitted(of: 4)
            let restarted = DailyBudgets()

            for budgets in [node, peer, node, peer, restarted] {
                try await budgets.share(through: store)
            }

            #expect([node, peer, restarted].map { $0.admitted(of: 10) } == [3, 3, 3])
        }
    }

    @Test func `any node restores the counts of all to an empty store`() async throws {
        node.admitted(of: 3)
        peer.admitted(of: 4)
        try await withStore { store in
            try await peer.share(through: store)
            try await node.share(through: store)
        }

        try await withStore { empty in
            let restarted = DailyBudgets()
            try await node.share(through: empty)
            try await restarted.share(through: empty)

            #expect(restarted.admitted(of: 10) == 3)
        }
    }

    @Test func `the counts survive a rotation of the secret, which erases the old record`() async throws {
        try await withStore { store in
            let new = Secret("the new secret for tests")
            let rotating = TallyStore(store: store, keyring: Keyring(new, secondary: [Secret("a secret for tests")]))
            node.admitted(of: 6)
            try await node.share(through: store)

            try await peer.synchronize(["shop"], with: rotating, at: noon)
            try await rotating.eraseSecondary(of: ["shop"])

            var remaining: [Int] = []
            for secret in [Keyring(new), keyring] {
                let restarted = DailyBudgets()
                try await restarted.synchronize(["shop"], with: TallyStore(store: store, keyring: secret), at: noon)
                remaining.append(restarted.admitted(of: 10))
            }
            #expect(remaining == [4, 10])
        }
    }

    @Test(arguments: [(7, nil), (8, "has used 80%"), (10, "has used up")])
    func `the alarm warns at four fifths, and changes when the budget is used up`(calls: Int, text: String?) {
        node.admitted(of: calls)

        let alarms = node.alarms(about: [shop(budget: 10)], at: noon).map { $0.message.sentence(in: .english) }

        #expect(alarms.map { $0.contains(text ?? "") } == (text == nil ? [] : [true]))
    }

    /// Never edit the sample.
    @Test func `the stored tally is stable, and ignores later fields`() {
        #expect(CallTally(table: [["18446744073709551615", "3"], ["7", "4", "later"]]).total == 7)
    }
}

private func shop(budget: Int?) -> Client {
    var client = Client(id: "shop", key: Secret("key"), apps: nil, permissions: [.call])
    client.limits.dailyCalls = budget
    return client
}

extension DailyBudgets {
    /// Tries some calls, and returns how many were admitted.
    @discardableResult
    fileprivate func admitted(of count: Int, budget: Int? = 10, at time: Date = noon) -> Int {
        (0..<count).count { _ in (try? spend(for: shop(budget: budget), at: time)) != nil }
    }

    fileprivate func share(through store: any TrafficStore, at time: Date = noon) async throws {
        try await synchronize(["shop"], with: TallyStore(store: store, keyring: keyring), at: time)
    }
}
