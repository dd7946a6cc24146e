import Basics
import FoundationEssentials
import Glibc
import KeeperConfiguration
import KeeperCore
import NIOCore

/// The clients and apps of one configuration, indexed for requests; a reload replaces it as a whole.
///
/// Every lookup bounds its input and compares bytes, because callers without a key get this far.
final class Access: Sendable {
    /// A client, as found by one of its keys.
    final class KeyHolder: Sendable {
        let client: Client
        private let expiry: Int?

        init(_ client: Client, expiry: Int?) { (self.client, self.expiry) = (client, expiry) }

        var hasExpired: Bool { expiry.map { $0 <= time(nil) } ?? false }
    }

    /// Where a request comes from.
    struct Source {
        let address: IPAddress
        /// Whether that address says in `X-Forwarded-For` that it speaks for somebody else, and is not trusted.
        var isUntrustedProxy = false
    }

    private static let maxKeyBytes = 2048

    let configuration: Configuration
    private let holders: [[UInt8]: KeyHolder]
    private let clientIndex: [String: Int]
    private let appIndex: [String: Int]
    private let corporations: [String?: [Int]]
    private let networksByRight: [Client.Right: Set<Network>]

    init(_ configuration: Configuration) {
        let (apps, clients) = (configuration.apps, configuration.clients)
        let keys = clients.flatMap { client in client.keys.map { ($0.digest, KeyHolder(client, expiry: $0.expiry)) } }
        self.configuration = configuration
        holders = Dictionary(keys) { first, _ in first }
        clientIndex = Dictionary(zip(clients.lazy.map(\.id), 0...), uniquingKeysWith: min)
        appIndex = Dictionary(zip(apps.lazy.map(\.id.rawValue), 0...), uniquingKeysWith: min)
        corporations = Dictionary(grouping: apps.indices.filter { apps[$0].corporation != nil }) {
            apps[$0].corporation
        }
        var networks: [Client.Right: Set<Network>] = [:]
        for client in clients {
            let own = client.networks.isEmpty ? Network.allPrivate : client.networks
            for right in client.rights { networks[right, default: []].formUnion(own) }
        }
        networksByRight = networks
    }

    func app(_ id: String) -> App? { id.isASCII ? appIndex[id].map { configuration.apps[$0] } : nil }

    func apps(ofCorporation id: String) -> [App] {
        id.isASCII ? corporations[id, default: []].map { configuration.apps[$0] } : []
    }

    /// The app that a client means when it names none.
    func onlyApp(of client: Client) -> AppID? {
        if let apps = client.apps { return apps.count == 1 ? apps.first : nil }
        return configuration.apps.count == 1 ? configuration.apps[0].id : nil
    }

    func client(id: String) -> Client? { id.isASCII ? clientIndex[id].map { configuration.clients[$0] } : nil }

    /// The client with this key, unless it has expired; a key read from a file may end in a newline.
    func client(key: String) -> Client? { holder(key: ArraySlice(key.trimmed.utf8))?.client }

    /// Whether this is a client's key, even one that has expired.
    func knows(key: String) -> Bool { key.utf8.count <= Self.maxKeyBytes && holders[Crypto.sha256(key.utf8)] != nil }

    /// Whether a client with this right has the address in its `from`, or has no `from` and the address is private.
    func hasClient(at address: IPAddress, with right: Client.Right) -> Bool {
        networksByRight[right, default: []].contains { $0.contains(address) }
    }

    /// The client behind `Bearer KEY`, or behind `Basic` with its id and key.
    func holder(authorization: String) -> KeyHolder? {
        guard authorization.utf8.count <= Self.maxKeyBytes else { return nil }
        let words = Array(authorization.utf8).split(separator: UInt8(ascii: " "), maxSplits: 1)
        guard words.count == 2 else { return nil }
        let (scheme, value) = (String(utf8: words[0]), String(utf8: words[1]).trimmed)
        if scheme.matches("bearer") { return holder(key: ArraySlice(value.utf8)) }
        guard scheme.matches("basic"), let decoded = Data(base64Encoded: value) else { return nil }
        let pair = Array(decoded).split(separator: UInt8(ascii: ":"), maxSplits: 1)
        guard pair.count == 2, let holder = holder(key: pair[1]) else { return nil }
        return holder.client.id.utf8.elementsEqual(pair[0]) ? holder : nil
    }

    private func holder(key: ArraySlice<UInt8>) -> KeyHolder? {
        guard key.count <= Self.maxKeyBytes, let holder = holders[Crypto.sha256(key)] else { return nil }
        return holder.hasExpired ? nil : holder
    }

    /// The caller's address, behind any trusted proxies.
    func address(of channel: any Channel, forwardedFor: String?) -> IPAddress {
        source(of: channel, forwardedFor: forwardedFor).address
    }

    /// Believes `X-Forwarded-For` from its end, for as long as a trusted proxy wrote it.
    func source(of channel: any Channel, forwardedFor: String?) -> Source {
        var address = channel.remoteAddress?.ipAddress.flatMap { IPAddress($0) } ?? .unspecified
        var hops = ArraySlice((forwardedFor ?? "").utf8)
        for _ in 0..<16 {
            guard !hops.isEmpty, configuration.node.trustedProxies.contains(where: { $0.contains(address) }) else {
                return Source(address: address, isUntrustedProxy: !hops.isEmpty || forwardedFor == "")
            }
            let start = hops.lastIndex(of: UInt8(ascii: ",")).map { $0 + 1 } ?? 0
            let hop = String(utf8: hops[start...]).trimmed.printable()
            // Some load balancers add the port.
            address = IPAddress(hop) ?? HostPort(hop, defaultPort: 1).flatMap { IPAddress($0.host) } ?? .unspecified
            hops = hops[..<start].dropLast()
        }
        return Source(address: .unspecified, isUntrustedProxy: true)
    }
}
