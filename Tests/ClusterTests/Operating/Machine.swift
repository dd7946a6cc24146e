import ClusterObservation
import Foundation
import LocalCluster
import Yams

/// The machine of one node as the guide knows it, in a folder: what is typed there happens to the node.
///
/// Its service manager is played: what that would do to the node is done.
struct Machine: Sendable {
    let node: ClusterNode
    let cluster: Cluster

    private var home: String { "\(cluster.folder.path)/\(node.name)" }
    /// Stands for `/etc/wxkeeper`.
    private var settings: String { "\(home)/etc/wxkeeper" }
    private var file: String { "\(settings)/wxkeeper.yaml" }

    /// A command of the guide does not do what it should.
    struct CommandFailed: Error, CustomStringConvertible {
        let description: String
    }

    /// Puts configuration and secrets where the guide has them, before the node is started.
    /// - Parameters:
    ///   - appSecret: The name of the file with the AppSecret that the guide is about.
    ///   - name: What the cluster is called.
    func furnish(appSecret: String, cluster name: String) throws {
        let files = FileManager.default
        try files.createDirectory(atPath: settings, withIntermediateDirectories: true)
        let names = ["cluster.secret": "cluster-secret", appSecret: "appsecret"]
        let own = "\(cluster.folder.path)/\(node.name).yaml"
        var text = try String(contentsOfFile: own, encoding: .utf8)
            .replacing("name: \(ClusterPlan.clusterName)", with: "name: \(name)")
            .replacing("drain: 3s", with: "drain: 1500ms")
        for file in try files.contentsOfDirectory(atPath: cluster.folder.path) where file.hasSuffix(".secret") {
            let place = "\(settings)/\(names[file] ?? file)"
            try files.copyItem(atPath: "\(cluster.folder.path)/\(file)", toPath: place)
            text = text.replacing("file: \(file) ", with: "file: \(place) ")
        }
        try cluster.folder.write(text, to: "\(node.name)/etc/wxkeeper/wxkeeper.yaml")
        try files.removeItem(atPath: own)
        try files.createSymbolicLink(atPath: own, withDestinationPath: file)
    }

    /// Forgets everything but what was saved: it is another machine now.
    func lose() throws { try FileManager.default.removeItem(atPath: settings) }

    /// Does what a line of the guide says, and returns what it prints.
    /// - Parameter pasted: What is pasted where a command waits for it.
    func type(_ line: String, pasting pasted: String) async throws -> String {
        let command = line.replacing("sudo ", with: "")
        switch command {
        case "systemctl restart wxkeeper",
            _ where command.hasPrefix("apt install ./wxkeeper_"):
            try await stop()
            try await start()
        case "systemctl reload wxkeeper":
            let answer = try await cluster.operate("reload", [:], at: node.port)
            guard answer.status == 200 else { throw CommandFailed(description: "\(line): \(answer.body)") }
        case "systemctl disable --now wxkeeper": try await stop()
        case "systemctl enable --now wxkeeper": try await start()
        default: return try await run(command, pasting: pasted)
        }
        return ""
    }

    private func stop() async throws {
        try node.askToLeave()
        _ = try await node.process.ended(within: .seconds(20))
    }

    /// Returns when the node answers, as `systemctl` does.
    private func start() async throws {
        try await node.start()
        try await eventually("\(node.name) answers") { await node.status("/livez") != nil }
    }

    /// In a shell that knows of us what was exported here before, and nothing else.
    private func run(_ command: String, pasting pasted: String) async throws -> String {
        let paste = try cluster.folder.write(pasted + "\n", to: "\(node.name)/pasted")
        let programs = URL(filePath: try BuiltProgram.path).deletingLastPathComponent().path
        let script = """
            exec <'\(paste)'; cd '\(home)'; PATH='\(programs)':$PATH
            touch exported; source ./exported
            \(placed(command))
            export -p | sed -n '/ WXKEEPER_/p' >exported
            """
        let end = try await Finished(running: "timeout", ["60", "bash", "-ec", script])
        guard end.ending == .exited(0) else {
            let words = end.errors.suffix(500) + end.output.suffix(500)
            throw CommandFailed(description: "\(node.name): \(command): \(end.ending): \(words)")
        }
        return end.output
    }

    /// With the addresses and folders that stand for those of the guide.
    private func placed(_ text: String) -> String {
        text.replacing("/etc/wxkeeper", with: settings).replacing("-h 10.0.0.5", with: "-p \(cluster.redis.port)")
            .replacing("http://10.0.0.11:2130", with: cluster.url(of: node.port))
    }
}

extension Machine {
    /// Writes a piece of configuration over what stands in the file: key by key, and apps and clients one by one.
    func write(_ piece: String) throws {
        let now = try Yams.compose(yaml: String(contentsOfFile: file, encoding: .utf8))?.mapping
        guard var all = now, let news = try Yams.compose(yaml: placed(piece))?.mapping else {
            throw CommandFailed(description: "no configuration: \(piece)")
        }
        for (section, value) in news { all[section] = Self.merged(value, over: all[section]) }
        let text = try Yams.serialize(node: .mapping(all))
        try cluster.folder.write(text, to: "\(node.name)/etc/wxkeeper/wxkeeper.yaml")
    }

    private static func merged(_ piece: Yams.Node, over old: Yams.Node?) -> Yams.Node {
        switch (piece, old) {
        case (.mapping(let keys), .mapping(var all)?):
            for (key, value) in keys { all[key] = value }
            return .mapping(all)
        case (.sequence(let entries), .sequence(let all)?):
            // An entry begins with its name.
            let names = entries.map { $0.mapping?.first?.value }
            let others: [Yams.Node] = all.filter { !names.contains($0.mapping?.first?.value) }
            return Yams.Node(others + Array(entries))
        default:
            return piece
        }
    }
}
