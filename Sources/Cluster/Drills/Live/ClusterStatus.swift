import KeeperCore
package import Localization

/// The parts of `GET /status` that a drill uses.
///
/// `StatusDocument` describes the fields. Importing it would link the whole server into the laboratory.
package struct ClusterStatus: Decodable, Sendable {
    struct Problem: Decodable {
        var code: String
        var level: String
        var summary: String
    }

    struct Peer: Decodable {
        var name: String
        var faults: [String]
        var version: String?
        var configuration: String?
        var accounts: String?
    }

    struct Credential: Decodable {
        var appid: String
        var type: String
        var state: CredentialCondition
        var version: UInt64
        var fingerprint: String?
        var cause: String?
        var secondsLeft: Int32?
    }

    struct Listing: Decodable {
        var pages: Int
    }

    /// Every token is served from the same table, so reading more apps would only add rows to the usage statistics.
    private static let maxAppsToRead = 10
    /// The critical problems that are about individual programs, and which a failover cannot make worse.
    private static let programProblems: Set = ["requests-failing", "quota-exceeded", "subscriber-blocked"]

    var problems: [Problem]
    var leader: String?
    var redis: RedisState
    var nodes: [Peer]
    var nodesMissing: [Peer]
    var apps: [Credential]
    var listing: Listing
    var clientApps: [String]?

    /// Whether the key may act on the whole cluster.
    package var hasAllApps: Bool { clientApps == nil }

    /// The number of running nodes.
    package var nodeCount: Int { nodes.count }

    /// Whether the nodes' last heartbeats reported different apps or clients.
    var hasDifferingNodes: Bool { !differingNodes(in: \.configuration).isEmpty }

    /// The running nodes in the order of their turns, which ends with the leader, so that the lease returns to it.
    package var turnOrder: [String] {
        let names = nodes.map(\.name)
        return names.filter { $0 != leader } + names.filter { $0 == leader }
    }

    /// The nodes whose file differs from the leader's, as a violation, or nil if there are none.
    var differenceViolation: Localized? { Self.difference(of: differingNodes(in: \.configuration)) }

    /// Whether this status may lag behind a recent reload or the removal of a node.
    package var mayBeSettling: Bool { hasDifferingNodes || !nodesMissing.isEmpty }

    /// The number of pages in the list of apps.
    package var pageCount: Int { listing.pages }

    /// The summaries of the cluster's problems, in the request's language.
    package var problemSummaries: [String] { problems.map(\.summary) }

    /// Up to ten apps on this page that have a token, and that the key may read.
    package var appsToRead: [String] {
        let allowed = tokens.filter { clientApps?.contains($0.appid) ?? true }
        return allowed.filter { $0.state != .missing }.prefix(Self.maxAppsToRead).map(\.appid)
    }

    /// Why the leader should not step down now, or nothing if that is safe.
    ///
    /// The apps must be sorted by state, so that any unhealthy token is on this page. A warning that has no bearing on
    /// a failover, such as a certificate that expires next week, is not an obstacle.
    package var obstacles: [Localized] {
        let blocking = problems.filter { $0.level == "critical" && !Self.programProblems.contains($0.code) }
        var obstacles = blocking.map { Localized(verbatim: $0.summary) }
        if redis == .unreachable || redis == .rejecting {
            obstacles.append(Localized(en: "Redis is unavailable", zh: "Redis 不可用"))
        } else if leader == nil {
            obstacles.append(Localized(en: "there is no leader", zh: "当前没有 leader"))
        }
        if let app = tokens.first(where: { $0.state == .inDoubt })?.appid {
            obstacles.append(Localized(en: "the token of \(app) is in doubt", zh: "\(app) 的 token 待确认"))
        } else if let app = tokens.first(where: { $0.state != .healthy })?.appid {
            obstacles.append(Localized(en: "the token of \(app) is not healthy", zh: "\(app) 的 token 状态异常"))
        }
        return obstacles + nodeObstacles
    }

    /// Leaves out tickets, and apps with `api: none`.
    var tokens: [Credential] { apps.filter { $0.type != "ticket" && $0.type != "none" } }

    private func differingNodes(in fingerprint: (Peer) -> String?) -> [String] {
        guard let reference = nodes.first(where: { $0.name == leader }) ?? nodes.first else { return [] }
        return nodes.filter { fingerprint($0) != fingerprint(reference) }.map(\.name)
    }

    private static func difference(of names: [String]) -> Localized? {
        guard !names.isEmpty else { return nil }
        return Localized(
            en: "the apps or clients in the file of \(list: names) differ from the leader's",
            zh: "节点 \(list: names) 配置文件里的应用或客户端与 leader 不一致"
        )
    }

    private var nodeObstacles: [Localized] {
        var obstacles = nodesMissing.map { node in
            Localized(
                en: "node \(node.name) is down; start it, or retire it with `wxkeeper node remove`",
                zh: "节点 \(node.name) 已离线，请重新启动；如已停用，请用 `wxkeeper node remove` 移除"
            )
        }
        for node in nodes where !node.faults.isEmpty {
            let faults = node.faults.joined(separator: ", ")
            obstacles.append(
                Localized(en: "node \(node.name) is degraded: \(faults)", zh: "节点 \(node.name) 存在故障：\(faults)")
            )
        }
        if Set(nodes.map(\.version)).count > 1 {
            obstacles.append(Localized(en: "the nodes' versions differ", zh: "各节点的版本不一致"))
        } else if let difference = Self.difference(of: differingNodes(in: \.accounts)) {
            // A node that differs only in a secret or a client can lead safely, and its turn shows whether it is wrong.
            obstacles.append(difference)
        }
        if nodes.count < 2 {
            obstacles.append(
                Localized(
                    en: "no other node can take over; to measure a single node, use --watch",
                    zh: "没有其他节点可以接管；单节点请用 --watch 观测"
                )
            )
        }
        return obstacles
    }
}
