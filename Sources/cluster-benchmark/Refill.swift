internal import ClusterObservation
internal import LocalCluster

/// What it takes to write everything back to a Redis that was emptied.
struct Refill: CustomStringConvertible {
    private let time: Duration
    private let failedRenewals: Int

    /// Whether the lease was renewed all the while: nobody notices then.
    var isKept: Bool { failedRenewals == 0 }

    var description: String {
        "\((time / .seconds(1)).rounded(to: 2)) s; renewals that failed meanwhile: \(failedRenewals), promised 0"
    }

    /// Empties it, and waits until it has as many keys as there are apps.
    init(of cluster: Cluster, apps count: Int) async throws {
        let before = try await cluster.failedRenewals()
        let emptied = ContinuousClock.now
        _ = try await cluster.redis.run("FLUSHALL")
        try await eventually("Redis has every record again", within: .seconds(120)) {
            let size = try? await cluster.redis.run("DBSIZE")
            return size.flatMap { Int($0.filter(\.isNumber)) } ?? 0 >= count
        }
        time = .now - emptied
        failedRenewals = try await cluster.failedRenewals() - before
    }
}

extension Cluster {
    /// Renewals of the lease that have failed, by the nodes' own word.
    func failedRenewals() async throws -> Int {
        var sum = 0
        for node in nodes {
            let text = try await ask(node.port, .get("/metrics", key: secrets.operate)).body
            guard let match = text.firstMatch(of: /\nwxkeeper_renewals_failed_total (\d+)/) else {
                throw NotMeasured("\(node.name) does not tell how many renewals failed")
            }
            sum += Int(match.1) ?? 0
        }
        return sum
    }
}
