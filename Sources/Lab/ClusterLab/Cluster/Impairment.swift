import FoundationEssentials
import Localization
import WeChatSimulator

/// A fault that leaves a node running, but unable to do part of its work.
package enum Impairment: Equatable, Sendable {
    case redis(TCPRelay.Cut)
    case wechat(TCPRelay.Cut)
    /// The node's address is missing from the allow-lists of the plan's apps. Only one node can have this fault.
    case address
    /// The node cannot write in its state directory, and could not start either.
    case disk

    var summary: Localized {
        switch self {
        case .redis(.dropped): Localized(en: "traffic to Redis is dropped", zh: "发往 Redis 的数据被丢弃")
        case .redis(.refused): Localized(en: "connections to Redis are refused", zh: "连接 Redis 被拒绝")
        case .wechat(.dropped): Localized(en: "traffic to WeChat is dropped", zh: "发往微信的数据被丢弃")
        case .wechat(.refused): Localized(en: "connections to WeChat are refused", zh: "连接微信被拒绝")
        case .address: Localized(en: "removed from the allow-list", zh: "IP 被移出白名单")
        case .disk: Localized(en: "the disk fails", zh: "磁盘无法写入")
        }
    }
}

extension Cluster {
    /// Applies a fault to a node until ``repair(_:of:)``.
    func impair(_ node: LabNode, with impairment: Impairment) throws {
        switch impairment {
        case .redis(let cut):
            try node.relay(.redis).cut(cut)
        case .wechat(let cut):
            try node.relay(.wechat).cut(cut)
        case .address:
            setAllowList(try nodes.filter { $0 !== node }.compactMap { try $0.relay(.wechat).sourceAddress })
        case .disk:
            // Mounting a small disk needs privileges, and permissions do not stop root. A file in place of the
            // directory makes writes fail for every user.
            let path = statePath(of: node)
            try FileManager.default.moveItem(atPath: path, toPath: path + ".away")
            try "".write(toFile: path, atomically: false, encoding: .utf8)
        }
    }

    func repair(_ impairment: Impairment, of node: LabNode) throws {
        switch impairment {
        case .redis:
            try node.relay(.redis).heal()
        case .wechat:
            try node.relay(.wechat).heal()
        case .address:
            setAllowList([])
        case .disk:
            let path = statePath(of: node)
            try FileManager.default.removeItem(atPath: path)
            try FileManager.default.moveItem(atPath: path + ".away", toPath: path)
        }
    }

    private func statePath(of node: LabNode) -> String { "\(sandbox.path)/state-\(node.name)" }

    private func setAllowList(_ addresses: [String]) {
        for var app in plan.apps.map(\.simulated) {
            app.allowList = addresses
            wechat.put(app)
        }
    }
}
