import Basics
import Localization

/// The messages of `wxkeeper balancer`.
enum BalancerPhrase {
    static let portRule = Localized(en: "use a port from 1 to 65535", zh: "请填写 1 到 65535 之间的端口")

    static func portForCallbacks(_ port: Int) -> Localized {
        Localized(
            en: "--port: with --public-port, port \(String(port)) is for callbacks; choose another",
            zh: "--port：指定了 --public-port 时，\(String(port)) 端口用于接收回调，请换一个端口"
        )
    }

    static func privatePort(_ address: HostPort, of name: String) -> Localized {
        Localized(
            en: """
                --public-port: node \(name) serves tokens and the console at \(address.description), which must not \
                be public; use the port of node.public
                """,
            zh: "--public-port：\(address.description) 是节点 \(name) 提供 token 和控制台的地址，不能对公网开放。请填写 node.public 的端口"
        )
    }

    static func forwards(to names: [String]) -> Localized {
        Localized(en: "Nodes in this configuration: \(list: names).", zh: "配置里包含的节点：\(list: names)。")
    }

    static func notRunning(_ name: String) -> Localized {
        Localized(
            en: "node \(name) is not up; if it is retired, run `wxkeeper node remove \(name)` and repeat this command",
            zh: "节点 \(name) 不在线。如果它已经退役，请先执行 `wxkeeper node remove \(name)`，再重新生成配置"
        )
    }

    static func mixedSchemes(withoutTLS names: [String]) -> Localized {
        Localized(
            en: """
                some nodes use TLS, but these do not: \(list: names); the configuration needs the same on all nodes, \
                so finish the switch first
                """,
            zh: "部分节点已启用 TLS，但 \(list: names) 还没有。生成配置要求所有节点一致，请先完成切换"
        )
    }

    static func unusableAddress(_ address: String, of name: String) -> Localized {
        Localized(
            en: """
                node \(name) has the address "\(address)", which a load balancer cannot use; set its node.advertise \
                to a URL such as http://10.0.0.11:2130
                """,
            zh: "负载均衡无法使用节点 \(name) 的地址“\(address)”。请给它设置 node.advertise，例如 http://10.0.0.11:2130"
        )
    }

    static func portTaken(_ address: HostPort, by name: String) -> Localized {
        Localized(
            en:
                "--port: node \(name) is at \(address.description), where the load balancer would listen; choose another",
            zh: "--port：节点 \(name) 的地址是 \(address.description)，与负载均衡要监听的地址冲突，请换一个端口"
        )
    }
}
