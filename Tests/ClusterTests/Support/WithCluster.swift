import ClusterObservation
import Foundation
import LocalCluster

/// Clusters mostly wait, so several run at once, except when exact times are checked.
let turns = Turns(capacity: isLong ? 1 : 6)

/// Runs `body` with a healthy cluster.
///
/// Afterwards nothing of it is left, and it has told no secret and no token.
/// - Parameters:
///   - alone: Whether the test keeps the processors busy.
///   - furnish: What is done to its files before anything of it runs.
func withCluster<Value: Sendable>(
    _ plan: ClusterPlan = ClusterPlan(), alone: Bool = false,
    furnishedBy furnish: (Cluster) async throws -> Void = { _ in },
    _ body: (Cluster) async throws -> Value
) async throws -> Value {
    var plan = plan
    // As `deploy/test.sh --tls` asks for.
    if ProcessInfo.processInfo.environment["WXKEEPER_TLS"] != nil { plan.hasTLS = true }
    if !isLong { plan.readers = 4 }
    return try await turns.take(alone: alone) {
        try await Cluster.with(plan, program: try BuiltProgram.path) { cluster in
            do {
                try await furnish(cluster)
                try await cluster.start()
                return try await body(cluster)
            } catch {
                cluster.tellLogs()
                throw error
            }
        }
    }
}
