import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import Threads

/// Shares this node's recent outcomes, and raises the alarms about programs whose requests are failing.
struct OutcomeMonitor {
    private static let period = Duration.seconds(5)

    let node: NodeName
    let ledger: OutcomeLedger
    let section: StatusSection<OutcomeReport>
    let directory: CurrentDirectory
    let board: AlarmBoard

    /// Runs until the task is cancelled.
    func run() async {
        var detector = FailureDetector()
        while await Task.pause(for: Self.period) {
            // A report's times are relative, so an outdated one would look like fresh failures.
            var reports = await section.refreshPeers().filter(\.value.isCurrent).mapValues(\.value)
            ledger.follow(Array(reports.values), failing: detector.failing)
            let own = ledger.report
            section.publish(own)
            reports[node] = own

            let now = Date.now.unixMilliseconds
            let alarms = detector.check(reports, directory: directory.value, unixMilliseconds: now)
            board.set(shared: alarms, from: "outcomes")
        }
    }
}
