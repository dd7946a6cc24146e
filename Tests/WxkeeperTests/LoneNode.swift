import ClusterObservation
import KeeperTestKit
import LocalCluster

/// Runs a node whose Redis is away, and `body` once it has started.
/// - Parameter starter: a command that starts the program.
func withLoneNode(
    _ command: [String], startedBy starter: [String] = ["env"], _ body: (Child) async throws -> Void
) async throws {
    var variables = Sample.variables
    variables["WXKEEPER_REDIS"] = "redis://127.0.0.1:1"
    variables["WXKEEPER_LISTEN"] = "127.0.0.1:\(try await FreePorts.take())"
    let words = starter + [try BuiltProgram.path] + command
    try await withChildren { children in
        let node = try await children.start(
            words[0], Array(words.dropFirst()), name: "node", environment: variables)
        try await eventually("it serves: \(node.output)", within: .seconds(20)) {
            node.output.contains("serves on port")
        }
        try await body(node)
    }
}
