import Glibc

/// An IPv4 or IPv6 address.
///
/// `10.0.0.1` and `::ffff:10.0.0.1` are equal.
package struct IPAddress: Hashable, Sendable {
    /// The upper 96 bits of an IPv4-mapped address (RFC 4291, 2.5.5.2).
    private static let ipv4Prefix: UInt128 = 0xFFFF_0000_0000

    /// The address `::`, which stands for an unknown peer.
    package static let unspecified = IPAddress(bits: 0)

    /// The address as a 128-bit integer.
    ///
    /// An IPv4 address is kept in its mapped form.
    let bits: UInt128

    package var isIPv4: Bool { bits >> 32 == Self.ipv4Prefix >> 32 }

    /// Whether the address is `::1` or lies in `127.0.0.0/8`.
    package var isLoopback: Bool { isIPv4 ? ipv4Bits >> 24 == 127 : bits == 1 }

    /// Whether the address is `::` or `0.0.0.0`.
    package var isUnspecified: Bool { isIPv4 ? ipv4Bits == 0 : bits == 0 }

    private var ipv4Bits: UInt32 { UInt32(truncatingIfNeeded: bits) }
}

extension IPAddress {
    /// Parses an address without brackets, zone or port.
    package init?(_ text: some StringProtocol) {
        let text = String(text)
        // `inet_pton` would stop at a null byte and ignore the rest.
        guard !text.utf8.contains(0) else { return nil }

        // SAFETY: `inet_pton` writes 4 bytes for AF_INET and 16 for AF_INET6, which are the sizes of these numbers.
        var ipv4: UInt32 = 0
        var ipv6: UInt128 = 0
        if unsafe inet_pton(AF_INET, text, &ipv4) == 1 {
            bits = Self.ipv4Prefix | UInt128(UInt32(bigEndian: ipv4))
        } else if unsafe inet_pton(AF_INET6, text, &ipv6) == 1 {
            bits = UInt128(bigEndian: ipv6)
        } else {
            return nil
        }
    }
}

extension IPAddress: CustomStringConvertible {
    package var description: String {
        let capacity = socklen_t(INET6_ADDRSTRLEN)
        var text = [UInt8](repeating: 0, count: Int(capacity))

        // SAFETY: Each integer is the right size for its address family, and `text` holds `capacity` bytes.
        if isIPv4 {
            var address = ipv4Bits.bigEndian
            unsafe inet_ntop(AF_INET, &address, &text, capacity)
        } else {
            var address = bits.bigEndian
            unsafe inet_ntop(AF_INET6, &address, &text, capacity)
        }
        return String(utf8: text.prefix { $0 != 0 })
    }
}
