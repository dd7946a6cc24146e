import ClusterObservation
import LocalCluster

extension Cluster {
    /// Whether all nodes name the same leader.
    func agreesOnItsLeader() async throws -> Bool {
        var said: Set<String?> = []
        for node in nodes { said.insert(try await node.health().leader) }
        return said.count == 1 && said.first != .some(nil)
    }
}
