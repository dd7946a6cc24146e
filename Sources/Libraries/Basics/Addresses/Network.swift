/// A range of IP addresses, such as `10.1.0.0/16`.
package struct Network: Hashable, Sendable, CustomStringConvertible {
    /// Loopback and the private ranges of RFC 1918 and RFC 4193.
    ///
    /// The range 100.64.0.0/10 is not included, because carriers and cloud providers share it among their customers.
    package static let allPrivate = ["127.0.0.0/8", "::1", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"]
        .compactMap { Network($0) }

    private let firstAddress: IPAddress
    /// The number of bits after the prefix.
    ///
    /// Unlike the prefix length, this is the same in IPv4 and IPv6 notation.
    private let hostBitCount: Int

    /// Parses CIDR notation or a single address.
    ///
    /// Returns nil if any host bits are set, as in `10.1.2.3/16`, since that is probably a mistake.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = IPAddress(parts[0]) else { return nil }

        let addressLength = text.contains(":") ? 128 : 32
        let prefixLength = parts.count == 2 ? Int(parts[1]) : addressLength
        guard let prefixLength, (0...addressLength).contains(prefixLength) else { return nil }

        firstAddress = address
        hostBitCount = addressLength - prefixLength
        guard address.bits.trailingZeroBitCount >= hostBitCount else { return nil }
    }

    package func contains(_ address: IPAddress) -> Bool {
        address.bits >> hostBitCount == firstAddress.bits >> hostBitCount
    }

    package func contains(_ other: Network) -> Bool {
        other.hostBitCount <= hostBitCount && contains(other.firstAddress)
    }

    /// The network in CIDR notation.
    ///
    /// Equal networks have the same description, however they were written.
    package var description: String {
        let addressLength = firstAddress.isIPv4 ? 32 : 128
        return "\(firstAddress)/\(addressLength - hostBitCount)"
    }
}

extension IPAddress {
    /// Whether the address is in `Network.allPrivate`, which includes loopback.
    package var isPrivate: Bool { Network.allPrivate.contains { $0.contains(self) } }
}
