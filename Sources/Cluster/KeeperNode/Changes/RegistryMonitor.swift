import Alarms
import KeeperCore
import KeeperRegistry
import Threads

/// Raises the alarms about this node's registry.
struct RegistryMonitor: Sendable {
    private static let period = Duration.seconds(1)
    /// When the store recovers, the node's ticks may succeed shortly before the registrar retries.
    private static let gracePeriod = Duration.seconds(3)

    let registrar: Registrar
    let table: ReadTable
    let board: AlarmBoard

    /// Runs until the task is cancelled.
    func run() async {
        var debouncer = Debouncer(delay: Self.gracePeriod)
        repeat {
            let state = registrar.state
            let node = table.node
            var failures = state.entryFailures
            if let error = state.diskError {
                failures.append(.unsaved(error))
            }

            // A complete store outage has its own alarm.
            let storeError = node.isStoreWorking ? state.storeError : nil
            if let error = debouncer.debounce(storeError, at: .now) {
                failures.append(.outOfSync(error))
            }

            board.set(failures.map { $0.alarm(on: node.me.name) }, from: "registry")
        } while await Task.pause(untilNext: Self.period)
    }
}
