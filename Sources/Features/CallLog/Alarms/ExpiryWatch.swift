import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration

/// Warns of clients that are in use and reach their `until` date within a week.
struct ExpiryWatch {
    /// How long before its end a client is reported, and how recently it must have been used.
    private static let weekSeconds = 7 * 86_400
    private static let maxAlarms = 100

    /// The latest known use of each expiring client, in Unix seconds, which is kept while the store is unavailable.
    private var lastUses: [String: Int] = [:]

    /// The clients whose key uses `alarms` needs at this Unix time.
    static func expiring(among clients: [Client], at now: Int) -> [Client] {
        clients.filter { $0.isActive(at: now) && !$0.isActive(at: now + weekSeconds) }
    }

    /// Returns an alarm for each of the `expiring` clients that has used a valid key in the last week.
    ///
    /// If there are too many, those that expire last are left out.
    mutating func alarms(about expiring: [Client], keyUses: [[UInt8]: [ClientKeyUse]], at now: Int) -> [Alarm] {
        var uses: [String: Int] = [:]
        var alarms: [Alarm] = []
        for client in expiring.sorted(by: { ($0.expiry ?? .max, $0.id) < ($1.expiry ?? .max, $1.id) }) {
            let keys = client.keys.filter { $0.works(at: now) }
            let times = keys.flatMap { keyUses[$0.digest, default: []] }.map(\.at.unixSeconds)
            guard !keys.isEmpty, let lastUse = times.max() ?? lastUses[client.id] else { continue }

            uses[client.id] = lastUse
            if now - lastUse < Self.weekSeconds, let lastDay = client.lastDay {
                alarms.append(.clientExpiring(client.id, lastDay: lastDay))
            }
        }
        lastUses = uses
        return Array(alarms.prefix(Self.maxAlarms))
    }
}
