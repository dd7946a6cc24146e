import ClusterObservation
import Crypto
import Foundation
import LocalCluster
import Yams

/// Somebody who does what the guide says, on all machines.
struct Operator {
    let machines: [Machine]
    /// The machine that goes, and comes again as a new one.
    private var goer: Machine { machines[machines.count - 1] }
    /// What was copied last, to be pasted where a command waits for it.
    var copied: String
    /// The key that the client `orders` has at the beginning, and the one that it is given.
    let oldKey: String
    private(set) var newKey = ""
    private var newDigest = ""
    private(set) var predecessor: Predecessor?

    init(_ cluster: Cluster, oldKey: String) {
        machines = cluster.nodes.map { Machine(node: $0, cluster: cluster) }
        self.oldKey = oldKey
        copied = cluster.secrets.operate
    }

    private static func digest(of key: String) -> String {
        SHA256.hash(data: Data(key.utf8)).map { $0 < 16 ? "0" + String($0, radix: 16) : String($0, radix: 16) }.joined()
    }

    /// Prepares every machine as the guide finds it.
    func furnish(appSecret: String) async throws {
        let name = try await Self.usualName()
        for machine in machines {
            try machine.furnish(appSecret: appSecret, cluster: name)
            try machine.write("clients: [{ id: orders, key: { sha256: \(Self.digest(of: oldKey)) }, apps: all }]")
        }
    }

    /// What a cluster is called that `wxkeeper init` has begun.
    private static func usualName() async throws -> String {
        try await Folder.with { folder in
            let secret = try folder.write(FreshSecret.draw("app"), to: "secret")
            let path = "\(folder.path)/new"
            let arguments = ["init", path, "--appid", "wx1", "--secret-file", secret, "--id", "a"]
            let end = try await Finished(running: BuiltProgram.path, arguments)
            let text = try String(contentsOfFile: "\(path)/wxkeeper.yaml", encoding: .utf8)
            guard let name = try Yams.compose(yaml: text)?["cluster"]?["name"]?.string else {
                throw Machine.CommandFailed(description: "wxkeeper init names no cluster: \(end.errors)")
            }
            return name
        }
    }

    /// The server that the team has had so far runs for this app.
    mutating func startPredecessor(_ app: ClusterPlan.App, in cluster: Cluster) async throws {
        predecessor = try await Predecessor(app, in: cluster)
        copied = app.secret
    }

    mutating func follow(_ step: OperatingGuide.Step) async throws {
        switch step {
        case .configuration(let text):
            let digests = text.replacing("OLD", with: Self.digest(of: oldKey)).replacing("NEW", with: newDigest)
            for machine in machines { try machine.write(digests) }
        case .commands(_, .predecessor):
            try await predecessor?.stop()
        case .commands(let lines, let place):
            if place == .coming { try goer.lose() }
            for machine in try await machines(place) {
                for line in lines { copy(try await machine.type(line, pasting: copied)) }
            }
        }
    }

    private func machines(_ place: OperatingGuide.Place) async throws -> [Machine] {
        var followers: [Machine] = []
        var leaders: [Machine] = []
        for machine in machines {
            if await machine.node.leads() { leaders.append(machine) } else { followers.append(machine) }
        }
        return switch place {
        // Whoever is on call does not always know who leads.
        case .anywhere: Array(followers.prefix(1))
        case .everywhere: machines
        case .leaderLast: followers + leaders
        case .leaving, .coming: [goer]
        case .predecessor: []
        }
    }

    /// A secret stands on a line of its own; a digest where `keygen` writes it.
    private mutating func copy(_ output: String) {
        if let secret = output.split(separator: "\n").first(where: { $0.wholeMatch(of: /[A-Za-z0-9_-]{32,}/) != nil }) {
            copied = String(secret)
        }
        if let digest = output.firstMatch(of: /sha256: ([0-9a-f]{64})/) {
            (newKey, newDigest) = (copied, String(digest.1))
        }
    }
}
