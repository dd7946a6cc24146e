import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperNode
import KeeperStore
import Threads

/// Shares the `DailyBudgets` with the other nodes through a status section, and keeps them on disk across restarts.
///
/// It stays out of the traffic store, which gives up its data whenever the tokens might need the room.
struct BudgetExchange {
    private static let period = Duration.seconds(1)

    let budgets: DailyBudgets
    let file: EncryptedFile

    /// Adopts the counts that an earlier process has saved, blocking the calling thread.
    func restore() {
        guard let saved = try? JSON.decode(BudgetReport.self, from: file.read()) else { return }
        budgets.merge(saved, at: .now)
    }

    /// Runs until the task is cancelled, and then saves the counts a last time.
    func run(directory: CurrentDirectory, sections: StatusSections?, alarms board: AlarmBoard?) async {
        let section = sections.map { StatusSection<BudgetReport>("budgets", in: $0) }
        var saved: BudgetReport?
        await file.reencrypt()

        repeat {
            let peers = await section?.refreshPeers() ?? [:]
            // The calls in an outdated report may have failed long ago, and must not hold the budget.
            budgets.adopt(peers: peers.values.filter(\.isCurrent).map(\.value), at: .now)

            let clients = directory.value.configuration.clients.withBudget
            let report = budgets.report(about: clients, at: .now)
            section?.publish(report)
            board?.set(shared: budgets.alarms(about: clients, at: .now), from: "daily-calls")
            await save(report, replacing: &saved)
        } while await Task.pause(untilNext: Self.period)

        let clients = directory.value.configuration.clients.withBudget
        await save(budgets.report(about: clients, at: .now), replacing: &saved)
    }

    /// Writes the file if the counts have changed, so a failed write is repeated in the next round.
    private func save(_ report: BudgetReport, replacing saved: inout BudgetReport?) async {
        let counts = BudgetReport(day: report.day, sent: report.sent)
        guard !counts.sent.isEmpty, counts != saved else { return }

        if await file.write(JSON.encode(counts)) {
            saved = counts
        }
    }
}

extension [Client] {
    var withBudget: [Client] { filter { $0.limits.dailyCalls != nil } }
}
