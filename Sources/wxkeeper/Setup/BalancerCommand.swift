import ArgumentParser
import BalancerFiles
import Basics
import Localization
import TokenAPI

struct BalancerCommand: AsyncParsableCommand {
    enum Product: String, CaseIterable, ExpressibleByArgument {
        case haproxy, nginx

        /// The ports on which its file listens if it forwards callbacks.
        var callbackPorts: [Int] {
            switch self {
            case .haproxy: [80]
            case .nginx: [80, 2179]
            }
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "balancer",
        abstract: Localized(
            en: "Print a load balancer's configuration for the cluster's current members.",
            zh: "按集群当前的节点生成负载均衡配置，写到标准输出。"
        ).translated
    )

    @Argument(help: ArgumentHelp(en: "The load balancer: 'haproxy' or 'nginx'.", zh: "负载均衡的类型：haproxy 或 nginx。"))
    var product: Product

    @Option(
        help: ArgumentHelp(
            en: "Also accept callbacks on port 80, and forward them to this port of the nodes (node.public).",
            zh: "同时在 80 端口接收回调，并转发到各节点的这个端口（node.public）。",
            valueName: "port"
        )
    )
    var publicPort: Int?

    @Option(
        help: ArgumentHelp(
            en: "The port on 127.0.0.1 at which programs reach the load balancer.",
            zh: "负载均衡在 127.0.0.1 上监听的端口，供业务程序访问。"
        )
    )
    var port = BalancerFile.defaultPort

    @OptionGroup var node: RemoteOptions

    func validate() throws {
        for case (let option, let number?) in [("--port", port), ("--public-port", publicPort)] {
            guard (1...65_535).contains(number) else {
                throw ValidationError(CommandPhrase.invalidValue(in: option, BalancerPhrase.portRule).translated)
            }
        }
        if publicPort != nil, product.callbackPorts.contains(port) {
            throw ValidationError(BalancerPhrase.portForCallbacks(port).translated)
        }
    }

    func run() async throws {
        let status: StatusDocument = try node.body(of: await node.get("/status", query: ["limit": "1"]))
        let file = try makeFile(for: status.members)
        let text = product == .haproxy ? file.haproxy : file.nginx

        if node.output.json {
            try Terminal.print(json: ["configuration": text])
        } else {
            try Terminal.print(text.trimmed)
        }
        Terminal.error(BalancerPhrase.forwards(to: status.members.map(\.name)).translated)
        for member in status.nodesMissing {
            Terminal.warn(BalancerPhrase.notRunning(member.name).translated)
        }
    }

    private func makeFile(for members: [StatusDocument.Peer]) throws -> BalancerFile {
        let urls = try members.map(url)
        guard let usesTLS = urls.first?.isTLS else { throw CommandError(.failed, RemotePhrase.unexpectedResponse) }
        guard urls.allSatisfy({ $0.isTLS == usesTLS }) else {
            let plain = zip(members, urls).filter { !$1.isTLS }.map { member, _ in member.name }
            throw CommandError(.failed, BalancerPhrase.mixedSchemes(withoutTLS: plain))
        }

        let nodes = zip(members, urls).map { member, url in
            BalancerFile.Node(name: member.name, address: url.address, publicPort: publicPort)
        }
        return BalancerFile(nodes: nodes, usesTLS: usesTLS, port: port)
    }

    /// Parses the member's `node.advertise`, which leaves only characters in the host that are safe in both files.
    private func url(of member: StatusDocument.Peer) throws -> HTTPURL {
        guard let url = try? HTTPURL(member.address), url.address.isConcrete else {
            throw CommandError(.failed, BalancerPhrase.unusableAddress(member.address, of: member.name))
        }
        if url.address.isLoopback, url.address.port == port {
            throw CommandError(.usage, BalancerPhrase.portTaken(url.address, by: member.name))
        }
        if url.address.port == publicPort {
            throw CommandError(.usage, BalancerPhrase.privatePort(url.address, of: member.name))
        }
        return url
    }
}
