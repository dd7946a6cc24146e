import ClusterObservation
import Foundation
import LocalCluster
import WeChatSimulator

extension Cluster {
    /// Orders a new token, and waits until every node serves it.
    func rotate(_ app: ClusterPlan.App) async throws {
        let old = try await token(of: app)
        try await eventually("the order is carried out", within: .seconds(30), every: .milliseconds(500)) {
            try await operate("refresh", ["appid": app.id], at: front).status == 200
        }
        try await awaitToken(of: app, replacing: old)
    }

    /// Waits until every node serves WeChat's newest token instead of `old`.
    func awaitToken(of app: ClusterPlan.App, replacing old: String) async throws {
        for node in nodes {
            try await eventually(
                "\(node.name) has a new token of \(app.id)", within: .seconds(30), every: .seconds(0.1)
            ) {
                guard let new = try? await token(of: app, from: node.port) else { return false }
                return new != old && isAlive(new) && wechat.standing(of: new)?.newer == 0
            }
        }
    }

    /// The body of a path for observers.
    func page(_ path: String, of node: ClusterNode) async throws -> String {
        try await ask(node.port, .get(path, key: secrets.operate)).body
    }

    /// Waits until the node's status lists an alarm of this kind.
    func awaitAlarm(_ kind: String, at node: ClusterNode) async throws {
        try await eventually("\(node.name) raises \(kind)", every: .milliseconds(100)) {
            (try? await page("/status", of: node))?.contains(#""kind":"\#(kind)""#) == true
        }
    }

    /// Sends a command to Redis 50 times a second for the rest of the test.
    func keepSending(_ command: String...) async throws {
        let options = ["-p", "\(redis.port)", "-r", "-1", "-i", "0.02"]
        _ = try await children.start("redis-cli", options + command, name: "stranger", hearing: .dropped)
    }
}

extension ClusterNode {
    /// Edits its configuration file.
    func configure(replacing old: String, with new: String) throws {
        let text = try String(contentsOfFile: path, encoding: .utf8)
        precondition(text.contains(old), "the configuration has no \(old)")
        try text.replacing(old, with: new).write(toFile: path, atomically: false, encoding: .utf8)
    }
}
