import Basics
import ClusterLab
import CurlClient
import WeChatSimulator

/// Sends real requests on behalf of the demo's programs, about one per second in total.
struct DemoTraffic: Sendable {
    /// A program with its client's key.
    struct Sender: Sendable {
        let program: DemoProgram
        let key: String
    }

    /// The campaign's remaining quota when the demo starts (its earlier calls are in `DemoHistory`).
    static let remainingQuota = 5

    /// The senders that need a client entry in the configuration files.
    let sendersFromFile = DemoProgram.fromFile.map { Sender(program: $0, key: Crypto.randomBytes(20).hex) }

    /// The `clients:` entries for `sendersFromFile`.
    var clientsYAML: [String] {
        sendersFromFile.map { sender in
            let program = sender.program
            let permissions = "apps: [\(program.app)], can: [\(program.request.permission)]"
            return "{ id: \(program.client), key: { value: \"\(sender.key)\" }, \(permissions) }"
        }
    }

    /// Sets up the demo scenario and returns all senders.
    ///
    /// This adds a client, rotates its key, and exhausts the campaign's quota.
    func setUp(in cluster: Cluster) async throws -> [Sender] {
        let crm = DemoProgram.crm
        let path = "/admin/clients/\(crm.client)"
        let settings = #"{"apps":["\#(crm.app)"],"can":["\#(crm.request.permission)"]}"#
        let oldKey = try await newKey("PUT", path, json: settings, in: cluster)
        let currentKey = try await newKey("POST", path + "/rotate", json: #"{"grace":"24h"}"#, in: cluster)
        let senders =
            sendersFromFile + [Sender(program: crm, key: currentKey), Sender(program: .crmWithOldKey, key: oldKey)]

        for sender in senders where sender.program.client == DemoProgram.campaign.client {
            for _ in 1...Self.remainingQuota {
                await sendRequest(of: sender, to: cluster)
            }
        }
        // On a busy machine a request can fail or go unrecorded, so keep retrying.
        try await eventually("the console shows what the greeting describes", every: .seconds(1)) {
            for sender in senders {
                await sendRequest(of: sender, to: cluster)
            }
            return try await isScenarioVisible(in: cluster)
        }
        return senders
    }

    /// Sends requests until the task is canceled.
    func run(_ senders: [Sender], in cluster: Cluster) async throws {
        try await senders.concurrentMap { sender in
            while true {
                try await Task.sleep(for: sender.program.interval * Double.random(in: 0.5...1.5))
                await sendRequest(of: sender, to: cluster)
            }
        }
    }

    /// Whether the console shows the scenario described in the greeting.
    ///
    /// Nodes record calls in batches, so this can lag by a second or two.
    private func isScenarioVisible(in cluster: Cluster) async throws -> Bool {
        let expectations = [
            "/status": "quota-exceeded",
            "/calls?client=orders&errcode=45009": "orders",
            "/admin/clients/\(DemoProgram.crm.client)": DemoProgram.crmWithOldKey.address,
        ]
        for (target, expectedText) in expectations {
            guard try await cluster.front.get(target).text.contains(expectedText) else { return false }
        }
        return true
    }

    private func newKey(_ method: String, _ path: String, json: String, in cluster: Cluster) async throws -> String {
        let response = try await cluster.front.using(key: cluster.plan.adminKey).send(method, path, json: json)
        guard let key = response["key"] else {
            throw LabError("\(method) \(path) returned HTTP \(response.status): \(response["errmsg"] ?? "no key")")
        }
        return key
    }

    /// Sends one request and ignores the result, since the user may kill nodes and revoke keys.
    ///
    /// The request goes straight to a node, as if through a local balancer. The demo's balancer would replace the
    /// fictional address with the real one.
    private func sendRequest(of sender: Sender, to cluster: Cluster) async {
        guard let node = cluster.nodes.filter(\.isRunning).randomElement() else { return }
        let program = sender.program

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
            query += "&secret=\(sender.key)&grant_type=authorization_code&js_code=\(code)"
        case .message:
            let isUnsubscribed = Double.random(in: 0..<1) < program.unsubscribedRatio
            method = "POST"
            body = #"{"touser":"\#(isUnsubscribed ? DemoProgram.unsubscribedUser : "OPENID")"}"#
            query = "from_appid=\(program.app)"
        }

        _ = try? await node.http.using(key: sender.key).send(
            method,
            "\(program.request.path)?\(query)",
            json: body,
            headers: ["X-Forwarded-For": program.address]
        )
    }
}
