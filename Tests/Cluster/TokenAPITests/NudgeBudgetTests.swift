import KeeperCore
import Testing

@testable import TokenAPI

@Suite struct NudgeBudgetTests {
    private let budget = NudgeBudget()

    @Test func `a program that asks every second causes 75 nudges in a day`() {
        #expect(nudgeTimes(askingAt: 0...86_400).count == 75)
    }

    @Test func `a quiet day saves up only three nudges, which are two seconds apart`() {
        _ = nudgeTimes(askingAt: 0...10)
        #expect(nudgeTimes(askingAt: 90_000...92_000) == [90_000, 90_002, 90_004, 91_200])
    }

    @Test func `each app has its own budget`() {
        _ = nudgeTimes(askingAt: 0...10)
        #expect(budget.spend(for: AppID("wx2"), at: .seconds(10)))
    }

    @Test func `a program that reads thousands of apps at once causes only 50 nudges`() {
        #expect((1...5000).count { budget.spend(for: AppID("wx\($0)"), at: .origin) } == 50)
    }

    private func nudgeTimes(askingAt seconds: ClosedRange<Int>) -> [Int] {
        seconds.filter { budget.spend(for: AppID("wx1"), at: .seconds(Double($0))) }
    }
}
