package import Basics

/// `node.subscriber-networks`: where a node may post events for a subscriber that was set through the API.
///
/// Without this limit, an admin key could make a node send requests to anything that it can reach.
package struct SubscriberNetworks: Equatable, Sendable {
    /// The private ranges, without loopback.
    private static let defaultNetworks = Network.allPrivate.filter { !sensitiveRanges.contains($0) }

    /// Ranges whose services trust the node's machine.
    ///
    /// They must be listed explicitly. A wider network, such as `0.0.0.0/0`, does not include them.
    private static let sensitiveRanges = [
        // Loopback, and the wildcard addresses that Linux connects to it.
        "127.0.0.0/8", "::1", "0.0.0.0/8", "::",
        // Link-local addresses, where most clouds serve instance metadata.
        "169.254.0.0/16", "fe80::/10",
        // The other metadata addresses of Alibaba Cloud, AWS and Google Cloud.
        "100.100.100.200", "fd00:ec2::254", "fd20:ce::254",
    ].compactMap { Network($0) }

    private let networks: [Network]

    /// Reads a list, or the comma-separated value of a variable.
    init(_ value: ConfigNode) {
        if value.isFromVariable, let text = value.written {
            let items = text.split(separator: ",").map { YAML(content: .text(String($0).trimmed)) }
            networks = items.enumerated().compactMap { index, item in
                value.item(at: index, item).read(.network) { Network($0) }
            }
        } else {
            networks = value.hasValue ? value.networks() : Self.defaultNetworks
        }
    }

    /// Whether the URL names an address that is not allowed.
    ///
    /// This is false for host names other than `localhost`. Their addresses are checked at each connection.
    func rulesOut(_ url: HTTPURL) -> Bool {
        let host = url.address.host == "localhost" ? "127.0.0.1" : url.address.host
        guard let address = IPAddress(host) else { return false }
        return !allows(address)
    }

    /// Whether a node may connect to this address.
    package func allows(_ address: IPAddress) -> Bool {
        let matches = networks.filter { $0.contains(address) }
        guard let range = Self.sensitiveRanges.first(where: { $0.contains(address) }) else { return !matches.isEmpty }
        return matches.contains { range.contains($0) }
    }
}

extension CallbackSettings {
    /// Sets `allowedNetworks` on every subscriber.
    package mutating func restrictSubscribers(to networks: SubscriberNetworks) {
        for index in subscribers.indices {
            subscribers[index].allowedNetworks = networks
        }
    }
}
