import Basics
import KeeperConfiguration

/// Generates the files for a single node, or for the first node of a cluster.
struct FirstNodeSetup {
    let interview: Interview
    /// The cluster name to use if the user provides a Redis URL.
    let cluster: String
    let target: NodeDirectory

    /// Prompts the user and returns the file contents, keyed by file name.
    func makeFiles() throws -> [String: String] {
        let appid = try interview.askAppID()
        let kind = try interview.askKind(of: appid)
        let appSecret = try interview.askAppSecret()
        let appName = try interview.askAppName()
        let redisURL = try interview.askRedisURL()
        let listen = try interview.askAddress()
        let nodeName = try interview.askNodeName()

        let appKey = Secret.random()
        let adminKey = Secret.random()
        var files = [
            "appsecret": appSecret,
            NodeDirectory.appKeyName: appKey.reveal(),
            NodeDirectory.adminKeyName: adminKey.reveal(),
        ]

        var sections: [[String]] = []
        if let redisURL {
            files["cluster-secret"] = Secret.random().reveal()
            sections.append(clusterSection(redisURL: redisURL))
        }
        sections.append(["node:", "  id: \(nodeName)", "  listen: \"\(listen)\"", "  state: \(target.stateDirectory)"])
        sections.append(appsSection(appid: appid, kind: kind, name: appName))
        sections.append(clientsSection(appKey: appKey, adminKey: adminKey))

        let paragraphs = sections.map { $0.joined(separator: "\n") }
        files[NodeDirectory.configurationName] = paragraphs.joined(separator: "\n\n")
        return files
    }

    private func clusterSection(redisURL: String) -> [String] {
        [
            "cluster:",
            "  name: \(JSON.quoted(cluster))",
            "  redis: \(JSON.quoted(redisURL))",
            "  secret: { file: cluster-secret }",
        ]
    }

    private func appsSection(appid: String, kind: App.Kind, name: String?) -> [String] {
        var lines = ["apps:", "  - appid: \(appid)", "    kind: \(kind.rawValue)"]
        if kind == .wecom {
            lines.append("    corpid: \(appid)")
        }
        if let name {
            lines.append("    name: \(JSON.quoted(name))")
        }
        lines.append("    secret: { file: appsecret }")
        return lines
    }

    private func clientsSection(appKey: Secret, adminKey: Secret) -> [String] {
        [
            "clients:",
            appKey.clientEntry(id: "app"),
            adminKey.clientEntry(id: "admin", permissions: "admin"),
        ]
    }
}
