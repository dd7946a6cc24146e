import KeeperCore
import Localization

extension Difference.Kind {
    /// Describes the difference between `node` and all of `peers`, from the point of view of `node`.
    func message(between node: NodeName, and peers: [NodeName]) -> Message {
        let here = node.rawValue
        let there = peers.map(\.rawValue).joined(separator: ", ")
        return switch self {
        case .onlyHere(let item):
            item.message(configuredOn: here, butNotOn: there)
        case .onlyThere(let item):
            item.message(configuredOn: there, butNotOn: here)
        case .unequal(let item, .secret):
            Message(
                code: "apps-differ.secret",
                severity: .warning,
                summary: Localized(
                    en: "app \(item.name) has a different AppSecret on node \(here) than on \(there)",
                    zh: "应用 \(item.name) 的 AppSecret 在节点 \(here) 和 \(there) 上不一致"
                ),
                advice: Localized(
                    en: "set the current AppSecret on every node, then reload (`systemctl reload wxkeeper`)",
                    zh: "请在所有节点上填写最新的 AppSecret，然后重新加载（`systemctl reload wxkeeper`）"
                )
            )
        case .unequal(.app(let app), _):
            Message(
                code: "apps-differ.settings",
                severity: .warning,
                summary: Localized(
                    en: "app \(app) has different settings on node \(here) than on \(there)",
                    zh: "应用 \(app) 的配置在节点 \(here) 和 \(there) 上不一致"
                ),
                advice: Localized(
                    en: "make its entry under apps the same on every node, then reload (`systemctl reload wxkeeper`)",
                    zh: "请统一各节点 apps 中该应用的配置，然后重新加载（`systemctl reload wxkeeper`）"
                )
            )
        case .unequal(.client(let client), .keys):
            Message(
                code: "clients-differ.keys",
                severity: .warning,
                summary: Localized(
                    en: "client \(client) has different keys on node \(here) than on \(there)",
                    zh: "客户端 \(client) 的密钥在节点 \(here) 和 \(there) 上不一致"
                ),
                advice: Localized(
                    en: """
                        configure the same keys on every node, then reload (`systemctl reload wxkeeper`). An old key \
                        stays valid as long as any node lists it
                        """,
                    zh: """
                        请在所有节点上配置相同的密钥，然后重新加载（`systemctl reload wxkeeper`）。\
                        只要还有节点保留旧密钥，旧密钥就仍然有效
                        """
                )
            )
        case .unequal(.client(let client), .permissions):
            Message(
                code: "clients-differ.permissions",
                severity: .warning,
                summary: Localized(
                    en: "client \(client) has different permissions on node \(here) than on \(there)",
                    zh: "客户端 \(client) 的权限在节点 \(here) 和 \(there) 上不一致"
                ),
                advice: Localized(
                    en: """
                        configure the same "can", "apps", "calls" and "from" lists on every node, then reload \
                        (`systemctl reload wxkeeper`)
                        """,
                    zh: "请统一各节点上该客户端的 can、apps、calls 和 from，然后重新加载（`systemctl reload wxkeeper`）"
                )
            )
        case .unequal(.client(let client), .settings):
            Message(
                code: "clients-differ.limits",
                severity: .warning,
                summary: Localized(
                    en: "client \(client) has different limits on node \(here) than on \(there)",
                    zh: "客户端 \(client) 的限流配置在节点 \(here) 和 \(there) 上不一致"
                ),
                advice: Localized(
                    en: "configure the same limits on every node, then reload (`systemctl reload wxkeeper`)",
                    zh: "请统一各节点上该客户端的 limits，然后重新加载（`systemctl reload wxkeeper`）"
                )
            )
        case .unknown:
            Message(
                code: "nodes-differ",
                severity: .warning,
                summary: Localized(
                    en: "node \(here) has different apps or clients than \(there), and cannot reach it to compare them",
                    zh: "节点 \(here) 和 \(there) 的应用或客户端配置不一致，且节点之间无法连通，查不出具体差异"
                ),
                advice: Localized(
                    en: """
                        compare their configuration files. Also check node.advertise and the firewall between the nodes
                        """,
                    zh: "请比对各节点的配置文件。另请检查 node.advertise 和节点之间的防火墙"
                )
            )
        }
    }
}

extension Inventory.Item {
    fileprivate func message(configuredOn node: String, butNotOn other: String) -> Message {
        switch self {
        case .app:
            Message(
                code: "apps-differ",
                severity: .warning,
                summary: Localized(
                    en: "app \(name) is configured on node \(node), but not on \(other)",
                    zh: "节点 \(node) 配置了应用 \(name)，节点 \(other) 没有"
                ),
                advice: Localized(
                    en: """
                        configure the same apps on every node, then reload (`systemctl reload wxkeeper`). Tokens are \
                        renewed only for apps that are configured on the leader
                        """,
                    zh: """
                        请统一各节点的 apps，然后重新加载（`systemctl reload wxkeeper`）。\
                        只有 leader 上配置了的应用才会刷新 token
                        """
                )
            )
        case .client:
            Message(
                code: "clients-differ",
                severity: .warning,
                summary: Localized(
                    en: "client \(name) is configured on node \(node), but not on \(other)",
                    zh: "节点 \(node) 配置了客户端 \(name)，节点 \(other) 没有"
                ),
                advice: Localized(
                    en: """
                        configure the same clients on every node, then reload (`systemctl reload wxkeeper`). A removed \
                        client's key stays valid as long as any node lists it
                        """,
                    zh: """
                        请统一各节点的 clients，然后重新加载（`systemctl reload wxkeeper`）。\
                        只要还有节点没删除该客户端，它的密钥就仍然有效
                        """
                )
            )
        }
    }
}
