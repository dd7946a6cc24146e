import Basics
import ClusterLab
import CurlClient
import WeChatSimulator

/// Sends real requests on behalf of the demo's programs, about one per second in total.
struct DemoTraffic: Sendable {
    /// A program with its client's key.
    struct Player: Sendable {
        let program: DemoProgram
        let key: String
    }

    /// The campaign's remaining quota when the demo starts (its earlier calls are in `DemoHistory`).
    static let quotaLeft = 5

    /// The players whose clients must be in the nodes' configuration files.
    let playersFromFile = DemoProgram.fromFile.map { Player(program: $0, key: Crypto.randomBytes(20).hex) }

    /// The entries for those players in `clients:`.
    var clientsYAML: [String] {
        playersFromFile.map { player in
            let program = player.program
            let permissions = "apps: [\(program.app)], can: [\(program.request.permission)]"
            return "{ id: \(program.client), key: { value: \"\(player.key)\" }, \(permissions) }"
        }
    }

    /// Adds a client and rotates its key, lets the campaign use up its quota, and returns all players.
    func setStage(in cluster: Cluster) async throws -> [Player] {
        let crm = DemoProgram.crm
        let path = "/admin/clients/\(crm.client)"
        let settings = #"{"apps":["\#(crm.app)"],"can":["\#(crm.request.permission)"]}"#
        let oldKey = try await newKey("PUT", path, json: settings, in: cluster)
        let currentKey = try await newKey("POST", path + "/rotate", json: #"{"grace":"24h"}"#, in: cluster)
        let players =
            playersFromFile + [Player(program: crm, key: currentKey), Player(program: .forgottenCRM, key: oldKey)]

        for player in players where player.program.client == DemoProgram.campaign.client {
            for _ in 1...Self.quotaLeft {
                await sendRequest(of: player, to: cluster)
            }
        }
        // On a busy machine a request can fail or go unrecorded, so keep retrying.
        try await eventually("the console shows what the greeting describes", every: .seconds(1)) {
            for player in players {
                await sendRequest(of: player, to: cluster)
            }
            return try await isStageShown(in: cluster)
        }
        return players
    }

    /// Keeps the players sending requests until the task is canceled.
    func play(_ players: [Player], in cluster: Cluster) async throws {
        try await players.concurrentMap { player in
            while true {
                try await Task.sleep(for: player.program.pause * Double.random(in: 0.5...1.5))
                await sendRequest(of: player, to: cluster)
            }
        }
    }

    /// Nodes record calls in batches, so what the greeting describes takes a second or two to appear.
    private func isStageShown(in cluster: Cluster) async throws -> Bool {
        let signs = [
            "/status": "quota-exceeded",
            "/calls?client=orders&errcode=45009": "orders",
            "/admin/clients/\(DemoProgram.crm.client)": DemoProgram.forgottenCRM.address,
        ]
        for (target, sign) in signs {
            guard try await cluster.front.get(target).text.contains(sign) else { return false }
        }
        return true
    }

    private func newKey(_ method: String, _ path: String, json: String, in cluster: Cluster) async throws -> String {
        let response = try await cluster.front.using(key: cluster.plan.adminKey).send(method, path, json: json)
        guard let key = response["key"] else {
            throw LabError("\(method) \(path) got HTTP \(response.status): \(response["errmsg"] ?? "no key")")
        }
        return key
    }

    /// Sends one request and ignores the result, since the user may kill nodes and revoke keys.
    ///
    /// The request goes straight to a node, as if through a local balancer. The demo's balancer would replace the
    /// fictional address with the real one.
    private func sendRequest(of player: Player, to cluster: Cluster) async {
        guard let node = cluster.nodes.filter(\.isRunning).randomElement() else { return }
        let program = player.program

        var method = "GET"
        var body = ""
        var query = "appid=\(program.app)"
        switch program.request {
        case .token:
            break
        case .ticket:
            query += "&type=jsapi"
        case .login:
            let code = cluster.wechat.issueCode(for: program.app)
            query += "&secret=\(player.key)&grant_type=authorization_code&js_code=\(code)"
        case .message:
            let hasLeft = Double.random(in: 0..<1) < program.unsubscribedShare
            method = "POST"
            body = #"{"touser":"\#(hasLeft ? DemoProgram.unsubscribedUser : "OPENID")"}"#
            query = "from_appid=\(program.app)"
        }

        _ = try? await node.http.using(key: player.key).send(
            method,
            "\(program.request.path)?\(query)",
            json: body,
            headers: ["X-Forwarded-For": program.address]
        )
    }
}
