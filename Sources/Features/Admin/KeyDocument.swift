import Basics
import CallLog
import FoundationEssentials
import KeeperConfiguration
import KeeperCore

/// The metadata of one of a client's keys, without the key itself.
package struct KeyDocument: Codable, Sendable {
    package enum State: String, Codable, Sendable {
        case current
        /// The key has an expiry date in the future.
        case expiring
        case expired
    }

    package struct Use: Codable, Sendable {
        package var address: String
        package var at: String
    }

    /// Distinguishes a client's keys, but reveals nothing about them without the cluster's secret.
    package var id: String
    package var state: State
    /// Nil if the key comes from the configuration file.
    package var createdAt: String?
    /// The admin client that created the key, and has therefore seen it.
    package var createdBy: String?
    package var until: String?
    package var lastSeen: String?
    package var lastAddress: String?
    /// The last use from each of a few addresses, newest first.
    ///
    /// It is empty if the key has not been used. It is nil in the response to a change, and if the uses are
    /// unknown, for example while the store is unavailable.
    package var seen: [Use]?
    /// The time since which `seen` is complete, or nil if no earlier use can be missing from it.
    package var seenSince: String?
}

extension KeyDocument {
    init(_ key: Client.Key, id: String, keyUses: [ClientKeyUse]?, since: Int?) {
        self.id = id
        createdAt = key.createdAt.map(rfc3339(unixSeconds:))
        createdBy = key.createdBy
        seen = keyUses?.map { Use(address: $0.address.description, at: $0.at.rfc3339()) }
        seenSince = since.map(rfc3339(unixSeconds:))
        lastSeen = seen?.first?.at
        lastAddress = seen?.first?.address

        guard let expiry = key.expiry else {
            state = .current
            return
        }
        state = key.hasExpired ? .expired : .expiring
        // A revoked key has no meaningful expiry date.
        until = expiry > 0 ? rfc3339(unixSeconds: expiry) : nil
    }
}

func rfc3339(unixSeconds: Int) -> String {
    Date(unixSeconds: unixSeconds).rfc3339(withMilliseconds: false)
}
