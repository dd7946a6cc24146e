import Alarms
import KeeperConfiguration
import KeeperCore
import Threads

/// Collects every node's recent outcomes, and raises the alarms about programs whose requests are failing.
///
/// It asks the nodes directly, so it uses no space in Redis and keeps working while Redis is unavailable.
struct OutcomeMonitor {
    private static let period = Duration.seconds(5)
    /// If no node has asked for our outcomes for this long, the leader cannot be relied on to report them.
    private static let maxUnsharedTime = Duration.seconds(30)

    let ledger: OutcomeLedger
    let peers: PeerClient
    let table: ReadTable
    let directory: CurrentDirectory
    let board: AlarmBoard

    /// Runs until the task is cancelled.
    func run() async {
        var detector = FailureDetector()
        while await Task.pause(for: Self.period) {
            var reports = await peerReports()
            ledger.follow(Array(reports.values), failing: detector.failing)
            reports[table.node.me.name] = ledger.report

            let alarms = detector.check(reports, directory: directory.value)
            let isShared = ledger.timeSinceShared < Self.maxUnsharedTime
            let posted = isShared ? AlarmBoard.Alarms(shared: alarms) : AlarmBoard.Alarms(own: alarms)
            board.set(posted, from: "outcomes")
        }
    }

    private func peerReports() async -> [NodeName: OutcomeReport] {
        await withTaskGroup(of: (NodeName, OutcomeReport?).self) { group in
            for node in table.node.view.peers.map(\.member) {
                group.addTask { [peers] in (node.name, await peers.outcomes(of: node)) }
            }
            var reports: [NodeName: OutcomeReport] = [:]
            for await (name, outcomes) in group {
                reports[name] = outcomes
            }
            return reports
        }
    }
}
