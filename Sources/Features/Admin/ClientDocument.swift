import Basics
import CallLog
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
package import KeeperRegistry

/// A client as `/admin/clients` returns it, with the same setting names and formats as the file.
package struct ClientDocument: Codable, Sendable {
    /// The body of `GET /admin/clients`.
    package struct List: Codable, Sendable {
        package var clients: [ClientDocument]
    }

    /// The word `all`, or a list of appids.
    package enum Apps: Codable, Sendable {
        case all
        case listed([String])

        package init(from decoder: any Decoder) {
            self = (try? [String](from: decoder)).map(Apps.listed) ?? .all
        }

        package func encode(to encoder: any Encoder) throws {
            switch self {
            case .all: try "all".encode(to: encoder)
            case .listed(let appids): try appids.encode(to: encoder)
            }
        }
    }

    /// The metadata of one of a client's keys, without the key itself.
    package struct Key: Codable, Sendable {
        package enum State: String, Codable, Sendable {
            case current
            /// The key works until `until`.
            case expiring
            case expired
        }

        /// Distinguishes a client's keys, but reveals nothing about them without the cluster's secret.
        package var id: String
        package var state: State
        /// Nil for a key from the file.
        package var createdAt: String?
        package var until: String?
        package var lastSeen: String?
        package var lastAddress: String?
        /// The last use from each of a few addresses, newest first.
        ///
        /// It is empty if the key has not been used. It is nil in the response to a change, and if the uses are
        /// unknown, for example while the store is unavailable.
        package var seen: [Use]?
    }

    package struct Use: Codable, Sendable {
        package var address: String
        package var at: String
    }

    package var id: String
    package var source: Registry.Source
    /// This and the next two are nil for a client from the file.
    package var version: String?
    package var changedBy: String?
    package var changedAt: String?

    package var apps: Apps
    package var can: [String]
    package var calls: [String]?
    package var from: [String]?
    package var limits: [String: String]
    /// Newest first, or in the order of the file.
    package var keys: [Key]

    /// The new key, set only in the response to the change that created it.
    package var key: String?
    /// The live nodes that have not confirmed a change, set only in the response to that change.
    package var pending: [String]?

    init(_ client: Client, in registry: Registry, describeKey: (Client.Key) -> Key) {
        let header = registry.header(of: .client(client.id))
        id = client.id
        source = header == nil ? .file : .api
        version = header?.version.description
        changedBy = header?.author
        changedAt = header.map { rfc3339(unixSeconds: $0.changedAt) }

        apps = client.apps.map { .listed($0.map(\.rawValue).sorted()) } ?? .all
        can = Client.Permission.allCases.filter(client.permissions.contains).map(\.rawValue)
        calls = client.calls.isEmpty ? nil : client.calls
        from = client.networks.isEmpty ? nil : client.networks.map(\.description)
        let rates = ["reads": client.limits.reads, "reports": client.limits.reports, "calls": client.limits.calls]
        limits = rates.compactMapValues { rate in rate.map { "\($0)/s" } }
        keys = client.keys.map(describeKey)
    }
}

extension ClientDocument.Key {
    private static let idLength = 8

    init(_ key: Client.Key, fingerprint: Fingerprint, keyUses: [KeyUse]?) {
        id = String(fingerprint.rawValue.prefix(Self.idLength))
        createdAt = key.createdAt.map(rfc3339(unixSeconds:))
        seen = keyUses?.map { ClientDocument.Use(address: $0.address.description, at: $0.at.rfc3339()) }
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
