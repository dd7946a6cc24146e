import Basics
import FoundationEssentials
package import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry
import WeChatAPI

/// What the node knows, read-only.
///
/// Every member runs on the caller's thread and never waits for the node's loop. Requests therefore cannot delay the
/// lease, and are still served if the loop is stuck.
package protocol NodeView: Sendable {
    /// The apps and clients.
    var directory: CurrentDirectory { get }

    /// The changes made at run time, and whether this node can accept another one.
    var registryState: Registrar.State { get }

    /// The current time on the clock that `state` and `snapshot` use.
    var now: Instant { get }

    var timesOfDay: TimesOfDay { get }

    /// What the node knows about itself and the cluster, without the apps.
    var state: NodeState { get }

    /// Everything that the node knows.
    ///
    /// Do not hold on to it: while a snapshot is alive, the next change copies the state of all apps.
    var snapshot: Snapshot { get }

    /// This node's current status.
    ///
    /// The entry in the store may be older.
    var me: NodeStatus { get }

    /// Whether the node passes `/readyz`, in constant time and up to a second late.
    var isReady: Bool { get }

    /// Whether the process is shutting down.
    var isDraining: Bool { get }
}

extension NodeView {
    /// Who is up.
    package var cluster: ClusterView { state.view }
}

/// The view of a running node, as its loop last published it.
final class LiveNodeView: NodeView {
    let directory: CurrentDirectory

    private let registrar: Registrar
    private let table: ReadTable
    private let ownStatus: OwnStatus
    private let members: MemberMonitor
    private let weChat: WeChatAPI
    private let clock: NodeClock

    init(
        directory: CurrentDirectory,
        registrar: Registrar,
        table: ReadTable,
        ownStatus: OwnStatus,
        members: MemberMonitor,
        weChat: WeChatAPI,
        clock: NodeClock
    ) {
        self.directory = directory
        self.registrar = registrar
        self.table = table
        self.ownStatus = ownStatus
        self.members = members
        self.weChat = weChat
        self.clock = clock
    }

    var registryState: Registrar.State { registrar.state }
    var now: Instant { clock.now }
    var state: NodeState { table.node }
    var snapshot: Snapshot { table.snapshot }
    var isReady: Bool { table.isReady }
    var isDraining: Bool { table.isDraining }

    var timesOfDay: TimesOfDay {
        var times = TimesOfDay(own: .now, weChat: weChat.clock.now)
        if directory.value.configuration.cluster != nil {
            times.redis = Date(timeIntervalSince1970: members.storeTime.sinceOrigin.inSeconds)
        }
        return times
    }

    var me: NodeStatus {
        let state = table.node
        var me = ownStatus.completing(state.me)
        // Only the loop updates the readiness, so it cannot report that it is stuck.
        me.isReady = me.isReady && clock.now - state.lastEventAt < Schedule.stuckAfter
        return me
    }
}
