import Basics
import CurlClient
import Synchronization
import TestSupport
import Testing

/// Two operators change clients at once, while nodes are killed and Redis is emptied or restored from an old copy.
@Suite struct ChangeStormTests {
    private let changeCount = isLongRun ? 1000 : 160

    @Test func noAcknowledgedChangeIsLostAndAllNodesEndUpTheSame() async throws {
        try await withCluster { cluster in
            try await cluster.admin(0).send("PUT", "/admin/clients/shared", json: #"{"apps":"all"}"#)
            let progress = Progress()

            async let first = operate(as: "reads", on: cluster, progress)
            async let second = operate(as: "calls", on: cluster, progress)
            try await disturb(cluster, progress)
            let operators = try await [first, second]
            try await expectEveryChange(of: operators, in: cluster)

            for node in cluster.nodes {
                await node.kill()
            }
            try await cluster.redis.run("FLUSHALL")
            try await cluster.recover()
            try await expectEveryChange(of: operators, in: cluster)
        }
    }

    private final class Progress: Sendable {
        let acknowledged = Atomic(0)

        var count: Int { acknowledged.load(ordering: .relaxed) }
    }

    /// What one operator has been told.
    private struct Operator {
        /// Which of the shared client's limits it sets; the other operator sets another.
        let limit: String
        /// The last value that was acknowledged; a later one may be in force without that.
        var rate = 0
        var workingKeys: [String] = []
        var deadKeys: [String] = []
    }

    /// Adds a client, rotates its key, revokes every other one, and edits the client that both operators share.
    private func operate(as limit: String, on cluster: Cluster, _ progress: Progress) async throws -> Operator {
        func change(_ method: String, _ path: String, _ json: String = "") async -> CurlResponse? {
            let node = cluster.admin(Int.random(in: cluster.nodes.indices))
            let response = try? await node.send(method, "/admin/clients/" + path, json: json)
            guard response?.status == 200 else { return nil }
            progress.acknowledged.add(1, ordering: .relaxed)
            return response
        }

        var told = Operator(limit: limit)
        for round in 1... where !Task.isCancelled {
            if progress.count >= changeCount { break }
            if await change("PUT", "shared", #"{"limits":{"\#(limit)":"\#(round)/s"}}"#) != nil {
                told.rate = round
            }

            let id = "\(limit)-\(round)"
            guard let oldKey = await change("PUT", id, #"{"apps":"all"}"#)?["key"] else { continue }
            guard let key = await change("POST", id + "/rotate", #"{"grace":"0s"}"#)?["key"] else { continue }
            told.deadKeys.append(oldKey)

            if round.isMultiple(of: 2) {
                told.workingKeys.append(key)
            } else if await change("DELETE", id) != nil {
                told.deadKeys.append(key)
            }
        }
        return told
    }

    /// Strikes after every twenty changes.
    private func disturb(_ cluster: Cluster, _ progress: Progress) async throws {
        for step in 1..<changeCount / 20 {
            try await eventually("the operators get on") { progress.count >= step * 20 }
            let node = cluster.nodes[step % cluster.nodes.count]

            switch step % 4 {
            case 1:
                try await cluster.redis.run("SAVE")
                await node.kill()
                try await node.start()
            case 2:
                try await cluster.redis.run("FLUSHALL")
            case 3:
                await cluster.redis.stop()
                try await cluster.redis.start()
            default:
                // The node misses some changes, and Redis no longer has them when it returns.
                await node.kill()
                try await eventually("the operators get on") { progress.count >= step * 20 + 10 }
                try await cluster.redis.run("FLUSHALL")
                try await node.start()
            }
        }
    }

    private func expectEveryChange(of operators: [Operator], in cluster: Cluster) async throws {
        var listings: Set<[Listing.Client]> = []
        try await eventually("all nodes list the same clients", every: .milliseconds(200)) {
            let responses = try await cluster.nodes.concurrentMap { try await $0.http.get("/admin/clients") }
            listings = Set(try responses.map { try JSON.decode(Listing.self, from: $0.body).clients })
            return listings.count == 1
        }

        let shared = try #require(listings.first?.first { $0.id == "shared" })
        for told in operators {
            let rate = try #require(Int(shared.limits[told.limit, default: ""].dropLast(2)))
            #expect(rate >= told.rate)

            for node in cluster.nodes {
                for key in told.workingKeys + told.deadKeys {
                    let status = try await node.http.using(key: key).get("/token").status
                    #expect((status == 401) == told.deadKeys.contains(key))
                }
            }
        }
    }

    private struct Listing: Decodable {
        struct Client: Decodable, Hashable {
            let id: String
            let version: String?
            let limits: [String: String]
        }

        let clients: [Client]
    }
}
