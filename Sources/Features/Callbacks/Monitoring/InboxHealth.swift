import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Localization
import Logging
import Storage
import Threads

/// Tells the node whether its inbox can be written, and raises the alarms about callbacks.
struct InboxHealth: Sendable {
    private static let period = Duration.seconds(1)

    let node: any NodeView
    let host: any CallbackHost
    let alarmBoard: AlarmBoard
    let store: EventStore
    let monitor: BacklogMonitor
    let keyUses: CallbackKeyTracker
    let logger: Logger

    /// Tests the disk every second while it is in doubt, and once up front so that no push has to find the fault.
    func monitorDisk() async {
        var hasTested = false
        let throttled = ThrottledLogger(logger)
        repeat {
            // Deliveries and the relay only retry after an error, so this is where theirs are reported.
            if let error = store.inbox.takeLastError() {
                throttled.log(.inboxUnavailable(because: error), about: node.state.me.name.rawValue)
            }
            if node.directory.value.subscribers.isEmpty {
                hasTested = false
                store.setDiskError(nil)
                host.recordDiskCheck(isWritable: true)
            } else if !hasTested || store.diskError != nil || node.state.wantsDiskCheck {
                hasTested = true
                // A test on a disk that hangs takes seconds to fail, which would keep the node in service for too long.
                if store.diskError == .timedOut {
                    host.recordDiskCheck(isWritable: false)
                }
                host.recordDiskCheck(isWritable: await store.testDisk())
            }
        } while await Task.pause(untilNext: Self.period)
    }

    /// Updates the alarms every second until the task is cancelled.
    func monitorAlarms() async {
        while await Task.pause(untilNext: Self.period) {
            postAlarms()
        }
    }

    private func postAlarms() {
        let overview = monitor.overview
        let name = node.state.me.name
        let directory = node.directory.value
        let times = node.timesOfDay

        var own = overview.diskAlarms(on: name, at: .now)
        if store.shared?.budget.isSuspended == true, store.isInUse {
            own.append(.queueSuspended(name))
        } else if node.state.isStoreWorking, let error = overview.redisError ?? store.shared?.recentRejection {
            own.append(.queueFailing(name, error))
        }
        let blocked = directory.subscribers.filter(\.isBlocked).prefix(InboxOverview.maxAlarms)
        own += blocked.map { .subscriberBlocked($0, on: name) }
        if let alarm = Alarm.clockWrong(on: name, at: times),
            directory.configuration.apps.contains(where: { $0.callback != nil })
        {
            own.append(alarm)
        }

        var shared = monitor.alarms + keyUses.alarms(at: times)
        shared += InboxOverview.strandedEventAlarms(on: node.cluster.members)
        alarmBoard.set(own, shared: shared, from: "callbacks")
    }
}
