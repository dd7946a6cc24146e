import Basics
import CurlClient
import Synchronization

/// Two operators who change clients at run time and track which changes the cluster acknowledged.
///
/// Their requests go through the first balancer, or to random nodes if there is none.
package final class ChangeLoad: Sendable {
    /// Each operator is named after the limit that it sets on the shared client.
    package enum Operator: String, CaseIterable, Sendable {
        case reads, calls
    }

    private struct Acknowledged {
        var count = 0
        /// The last acknowledged limits.
        ///
        /// A later value may be in effect if its response was lost.
        var limits: [Operator: Int] = [:]
        var validKeys: [Key] = []
        var revokedKeys: [Key] = []
    }

    private struct Key {
        let client: String
        let value: String
    }

    private struct Listing: Decodable, Hashable {
        struct Client: Decodable, Hashable {
            let id: String
            let version: String?
            let limits: [String: String]
        }

        let clients: [Client]
    }

    private static let sharedClient = "shared"

    private let cluster: Cluster
    private let acknowledged = Mutex(Acknowledged())

    /// Adds the client that both operators edit, and throws if the cluster rejects it.
    package init(_ cluster: Cluster) async throws {
        self.cluster = cluster
        let admin = cluster.front.using(key: cluster.plan.adminKey)
        let response = try await admin.send("PUT", "/admin/clients/\(Self.sharedClient)", json: #"{"apps":"all"}"#)
        guard response.status == 200 else {
            throw LabError("adding a client returned HTTP \(response.status): \(response.text)")
        }
    }

    /// How many of the operators' changes got a 200.
    package var acknowledgedCount: Int { acknowledged.withLock { $0.count } }

    /// Edits the shared client, adds a client and rotates its key, and in odd rounds revokes that client.
    ///
    /// An operator's rounds must not overlap, and their numbers must increase. Failed requests are not retried.
    package func operate(as actor: Operator, round: Int) async {
        if await change("PUT", Self.sharedClient, #"{"limits":{"\#(actor.rawValue)":"\#(round)/s"}}"#) != nil {
            acknowledged.withLock { $0.limits[actor] = round }
        }

        let id = "\(actor.rawValue)-\(round)"
        guard let oldKey = await change("PUT", id, #"{"apps":"all"}"#)?["key"] else { return }
        guard let newKey = await change("POST", id + "/rotate", #"{"grace":"0s"}"#)?["key"] else { return }
        acknowledged.withLock { $0.revokedKeys.append(Key(client: id, value: oldKey)) }

        if round.isMultiple(of: 2) {
            acknowledged.withLock { $0.validKeys.append(Key(client: id, value: newKey)) }
        } else if await change("DELETE", id) != nil {
            acknowledged.withLock { $0.revokedKeys.append(Key(client: id, value: newKey)) }
        }
    }

    /// Describes each acknowledged change that has not taken effect on some node.
    ///
    /// All nodes must be running. Throws if their client lists do not converge within a minute.
    package func lostChanges() async throws -> [String] {
        let expected = acknowledged.withLock { $0 }
        let shared = try await commonListing().clients.first { $0.id == Self.sharedClient }

        var losses: [String] = []
        for (actor, limit) in expected.limits {
            let text = shared?.limits[actor.rawValue] ?? "none"
            let actual = Int(text.prefix(while: \.isNumber)) ?? 0
            if actual < limit {
                losses.append("the shared client's limit on \(actor.rawValue) is \(text), but was set to \(limit)/s")
            }
        }
        for node in cluster.nodes {
            for key in expected.validKeys where try await isRejected(key, by: node) {
                losses.append("node \(node.name) rejects the key for \(key.client)")
            }
            for key in expected.revokedKeys where try await !isRejected(key, by: node) {
                losses.append("node \(node.name) accepts a revoked key for \(key.client)")
            }
        }
        return losses
    }

    /// Sends a change, and returns nil if it is not acknowledged.
    private func change(_ method: String, _ path: String, _ json: String = "") async -> CurlResponse? {
        let server = cluster.fronts.first ?? cluster.nodes[Int.random(in: cluster.nodes.indices)].http
        let response = try? await server.using(key: cluster.plan.adminKey)
            .send(method, "/admin/clients/" + path, json: json)
        guard response?.status == 200 else { return nil }

        acknowledged.withLock { $0.count += 1 }
        return response
    }

    private func commonListing() async throws -> Listing {
        var listings: [Listing] = []
        try await eventually("all nodes list the same clients", every: .milliseconds(200)) {
            let responses = try await cluster.nodes.concurrentMap { try await $0.http.get("/admin/clients") }
            listings = try responses.map { try JSON.decode(Listing.self, from: $0.body) }
            return Set(listings).count == 1
        }
        return listings[0]
    }

    private func isRejected(_ key: Key, by node: LabNode) async throws -> Bool {
        try await node.http.using(key: key.value).get("/token").status == 401
    }
}
