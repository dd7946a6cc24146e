import Alarms
import KeeperCore
import KeeperRegistry
import Threads

/// Raises the alarms about this node's registry.
struct RegistryMonitor: Sendable {
    private static let period = Duration.seconds(1)
    /// When the store returns, the node's ticks may succeed a moment before the registrar tries again.
    private static let toleratedFailures = 2

    let registrar: Registrar
    let table: ReadTable
    let board: AlarmBoard

    /// Runs until the task is cancelled.
    func run() async {
        var failureCount = 0
        repeat {
            let state = registrar.state
            let node = table.node
            var failures = state.entryFailures
            if let error = state.diskError {
                failures.append(.unsaved(error))
            }

            // An outage of the whole store has an alarm of its own.
            if let error = state.storeError, node.isStoreWorking {
                failureCount += 1
                if failureCount > Self.toleratedFailures {
                    failures.append(.outOfSync(error))
                }
            } else {
                failureCount = 0
            }

            board.set(failures.map { $0.alarm(on: node.me.name) }, from: "registry")
        } while await Task.pause(for: Self.period)
    }
}
