import Alarms
import Basics
import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Synchronization

/// Tracks which callback keys WeChat has used most recently for each app, to tell whether it has the current ones.
final class CallbackKeyTracker: Sendable {
    /// A verified request, as the nodes report it to each other.
    struct Use: Codable, Equatable, Sendable {
        let app: AppID
        /// See `CallbackKeyPair.digest`.
        let digest: String
        /// WeChat's timestamp, so that neither a node's clock nor a replay can affect the order.
        let timestamp: UInt32
    }

    /// Limits the size of a report.
    private static let maxReported = 256

    private let directory: CurrentDirectory
    private let latest = Mutex<[AppID: Use]>([:])

    init(directory: CurrentDirectory) {
        self.directory = directory
    }

    func record(_ pair: CallbackKeyPair, in query: RequestParameters, at times: TimesOfDay) {
        guard let timestamp = query["timestamp"].flatMap({ UInt32($0) }) else { return }
        // A URL check may have any timestamp, and one in the future would hide all later uses.
        let leads = times.all.map { Duration.seconds(Int(timestamp) - $0.unixSeconds) }
        guard leads.contains(where: { $0 <= CallbackVerifier.maxClockSkew }) else { return }
        merge(Use(app: pair.app, digest: pair.digest, timestamp: timestamp))
    }

    /// Keeps the later use, or within one second, the use of the current keys.
    func merge(_ use: Use) {
        latest.withLock { latest in
            if let known = latest[use.app], known.timestamp >= use.timestamp {
                guard known.timestamp == use.timestamp, known != use, isCurrent(use) else { return }
            }
            latest[use.app] = use
        }
    }

    /// The latest use for each app whose keys were replaced recently.
    var reported: [Use] {
        let apps = directory.value.appsWithPreviousKeys.map(\.id).sorted().prefix(Self.maxReported)
        return latest.withLock { latest in apps.compactMap { latest[$0] } }
    }

    /// Returns an alarm for each app whose latest request was signed with previous keys.
    func alarms(at times: TimesOfDay) -> [Alarm] {
        let directory = directory.value
        let alarms = reported.compactMap { use -> Alarm? in
            let previous = directory.app(id: use.app.rawValue).map(directory.previousCallbackKeys(of:))
            guard let keys = previous?.first(where: { $0.pair.digest == use.digest }) else { return nil }
            guard keys.works(at: times) else { return .previousKeysEnded(use.app) }
            return .previousKeysInUse(use.app, timeLeft: .seconds(max(0, keys.end - times.best.unixSeconds)))
        }
        return Array(alarms.sortedBySeverity.prefix(InboxOverview.maxAlarms))
    }

    private func isCurrent(_ use: Use) -> Bool {
        directory.value.app(id: use.app.rawValue).flatMap(CallbackKeyPair.init(of:))?.digest == use.digest
    }
}
