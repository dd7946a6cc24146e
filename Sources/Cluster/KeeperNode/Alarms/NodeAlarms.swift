import Alarms
import Basics
import KeeperConfiguration
import KeeperCore
import Synchronization

/// Tracks the alarms about problems that the core cannot see.
final class NodeAlarms: Sendable {
    /// WeChat rejected this node's address the last time that it used an app's token.
    private struct AddressRejection {
        let app: AppID
        let failure: FetchFailure
        /// When the alarm expires.
        ///
        /// It needs an expiry because there may never be another call that clears it.
        let until: Instant

        var alarm: ClusterAlarm { .addressRejected(CredentialID(app), failure) }
    }

    /// `scripts.lua` ignores a node whose entry exceeds 8 KB, which is about 6 KB before encryption and Base64.
    static let maxHeartbeatBytes = 4000
    /// Limits the encoding work on the loop's thread, since more alarms would not fit anyway.
    private static let maxHeartbeatAlarms = 8

    let board = AlarmBoard()

    private let addressRejections = Mutex<[AppID: AddressRejection]>([:])
    private let appsWithRejectedCheck = Mutex<Set<AppID>>([])
    private let directory: CurrentDirectory
    private let clock: NodeClock

    init(directory: CurrentDirectory, clock: NodeClock) {
        self.directory = directory
        self.clock = clock
    }

    func diagnosis(of snapshot: Snapshot) -> Diagnosis {
        let rejections = currentRejections.sorted { $0.app < $1.app }
        return Diagnosis(snapshot, at: clock.now, addressRejections: rejections.map(\.alarm), posted: posted)
    }

    var isWebhookFailing: Bool { board.all.own.contains(where: \.isWebhookFailure) }

    /// The value of `Member.problems`: as many of this node's own alarms as fit.
    ///
    /// The most serious alarm from each topic is included first, followed by the rest.
    var forHeartbeat: [String] {
        let topics = posted.own.sortedBySeverity.grouped(by: \.subject.topic)
        let ranked = topics.map { $0[0] } + topics.flatMap { $0.dropFirst() }
        // A failing webhook cannot deliver its own alarm, so make sure that alarm is included.
        let webhookFirst = ranked.filter(\.isWebhookFailure) + ranked.filter { !$0.isWebhookFailure }

        var problems = webhookFirst.prefix(Self.maxHeartbeatAlarms).map(ClusterProblem.init)
        if let rejection = currentRejections.min(by: { $0.app < $1.app }) {
            problems.insert(ClusterProblem(AlarmGroup(alarms: [rejection.alarm])), at: 0)
        }

        var encoded = problems.map { String(utf8: JSON.encode($0)) }
        while !encoded.isEmpty, JSON.encode(encoded).count > Self.maxHeartbeatBytes {
            encoded.removeLast()
        }
        return encoded
    }

    /// Raises an alarm for at most a day, or clears it if `failure` is nil.
    func setAddressRejection(_ failure: FetchFailure?, of app: AppID) {
        let rejection = failure.map { AddressRejection(app: app, failure: $0, until: clock.now + Schedule.day) }
        addressRejections.withLock { $0[app] = rejection }
    }

    /// Clears the address alarm when this node's token check changes from rejected to accepted.
    ///
    /// A check that has always passed proves nothing, because the allow-list may not apply to it.
    func recordCheck(_ outcome: ProbeOutcome, of app: AppID) {
        switch outcome {
        case .inconclusive(let failure) where failure.contact == .addressRejected:
            appsWithRejectedCheck.withLock { _ = $0.insert(app) }
        case .alive:
            let wasRejected = appsWithRejectedCheck.withLock { $0.remove(app) != nil }
            if wasRejected {
                setAddressRejection(nil, of: app)
            }
        default:
            break
        }
    }

    private var posted: AlarmBoard.Alarms {
        let all = board.all
        return AlarmBoard.Alarms(own: withoutRemovedApps(all.own), shared: withoutRemovedApps(all.shared))
    }

    private func withoutRemovedApps(_ alarms: [Alarm]) -> [Alarm] {
        alarms.filter { alarm in
            guard let app = alarm.credentialID?.app else { return true }
            return directory[app] != nil
        }
    }

    private var currentRejections: [AddressRejection] {
        let rejections = addressRejections.withLock { $0 }
        let now = clock.now
        return rejections.values.filter { now < $0.until && directory[$0.app] != nil }
    }
}
