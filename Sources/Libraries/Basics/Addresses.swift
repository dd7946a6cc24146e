import Glibc

/// An IP address; `10.0.0.1` and `::ffff:10.0.0.1` are the same one.
package struct IPAddress: Hashable, Sendable, CustomStringConvertible {
    fileprivate var bits: UInt128

    /// `::`, for a connection whose peer is unknown.
    package static let unspecified = IPAddress(bits: 0)

    package var isIPv4: Bool { bits >> 32 == 0xFFFF }
    package var isLoopback: Bool { bits == 1 || bits >> 24 == 0xFF_FF7F }
    package var isUnspecified: Bool { bits == 0 || bits == 0xFFFF << 32 }

    package var description: String {
        var (raw, text) = ((isIPv4 ? bits << 96 : bits).bigEndian, [UInt8](repeating: 0, count: 46))
        unsafe inet_ntop(isIPv4 ? AF_INET : AF_INET6, &raw, &text, socklen_t(text.count))
        return String(utf8: text.prefix { $0 != 0 })
    }
}

extension IPAddress {
    /// Reads an address without brackets, zone or port.
    package init?(_ text: some StringProtocol) {
        var raw: UInt128 = 0
        let asIPv6 = text.utf8.contains(UInt8(ascii: ":")) ? String(text) : "::ffff:\(text)"
        guard !text.utf8.contains(0), unsafe inet_pton(AF_INET6, asIPv6, &raw) == 1 else { return nil }
        bits = UInt128(bigEndian: raw)
    }
}

/// A range of addresses, such as `10.1.0.0/16`.
package struct Network: Hashable, Sendable {
    private let first: UInt128
    private let hostBits: Int

    /// Loopback, RFC 1918 and RFC 4193; not 100.64.0.0/10, which carriers and clouds share among their customers.
    package static let allPrivate = ["127.0.0.0/8", "::1", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"]
        .compactMap { Network($0) }

    /// Reads CIDR notation or a single address; nil also if bits are set after the prefix, as in `10.1.2.3/16`.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        let width = text.contains(":") ? 128 : 32
        guard let address = IPAddress(parts[0]), let length = parts.count == 2 ? Int(parts[1]) : width,
            (0...width).contains(length), address.bits.trailingZeroBitCount >= width - length
        else { return nil }
        (first, hostBits) = (address.bits, width - length)
    }

    package func contains(_ address: IPAddress) -> Bool { address.bits >> hostBits == first >> hostBits }
}

/// `host:port` or `[IPv6]:port`.
package struct HostPort: Hashable, Sendable, CustomStringConvertible {
    /// A name or an address, without brackets.
    package var host: String
    package var port: Int

    package init(host: String, port: Int) { (self.host, self.port) = (host, port) }

    /// Reads a host and a port from 1 to 65535, which may be left out if there is a default.
    package init?(_ text: some StringProtocol, defaultPort: Int? = nil) {
        let colon = (text.last == "]" ? nil : text.lastIndex(of: ":")) ?? text.endIndex
        let (name, digits) = (text[..<colon], text[colon...].dropFirst())
        guard digits.utf8.allSatisfy(\.isDigit), let port = colon == text.endIndex ? defaultPort : Int(digits),
            (1...65_535).contains(port), (1...253).contains(name.utf8.count)
        else { return nil }
        let isIPv6 = name.first == "[" && name.last == "]" && name.contains(":")
        self.init(host: String(isIPv6 ? name.dropFirst().dropLast() : name), port: port)
        guard isIPv6 ? IPAddress(host) != nil : host.utf8.allSatisfy(\.isUnreserved) else { return nil }
    }

    package var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
    /// Whether the host is this machine, judging by its spelling alone.
    package var isLoopback: Bool { host == "localhost" || IPAddress(host)?.isLoopback == true }
    /// Whether the host is this machine or a private address; a name may point anywhere, so it is neither.
    package var isPrivate: Bool {
        guard let address = IPAddress(host) else { return isLoopback }
        return Network.allPrivate.contains { $0.contains(address) }
    }
    /// Whether the host names one machine, unlike `0.0.0.0` and `::`.
    package var isConcrete: Bool { host != "0" && IPAddress(host)?.isUnspecified != true }
}

/// A URL of any scheme, cut into `scheme://userInfo@hosts/path?query#fragment`; nothing is checked or decoded.
package struct URLParts: Sendable {
    /// In lower case.
    package var scheme: String
    package var userInfo: String?
    package var hosts: String
    /// From the first slash on, or empty.
    package var path: String
    package var query: String?
    package var fragment: String?

    /// Cuts `text`; nil if it does not begin with a scheme and `://`.
    package init?(_ text: String) {
        let name = text.utf8.prefix { $0.isUnreserved || $0 == UInt8(ascii: "+") }
        var rest = ArraySlice(text.utf8.dropFirst(name.count + 3))
        guard !name.isEmpty, text.utf8.dropFirst(name.count).starts(with: "://".utf8) else { return nil }
        func cut(at mark: Unicode.Scalar) -> String? {
            guard let index = rest.firstIndex(of: UInt8(ascii: mark)) else { return nil }
            defer { rest = rest[..<index] }
            return String(utf8: rest[(index + 1)...])
        }
        scheme = String(utf8: name).lowercased()
        fragment = cut(at: "#")
        query = cut(at: "?")
        path = cut(at: "/").map { "/" + $0 } ?? ""
        let at = rest.lastIndex(of: UInt8(ascii: "@"))
        userInfo = at.map { String(utf8: rest[..<$0]) }
        hosts = String(utf8: at.map { rest[($0 + 1)...] } ?? rest)
    }
}

/// An `http` or `https` URL, checked so strictly that libcurl cannot read it differently.
///
/// WeChat wants secrets in the query, so it prints without one.
package struct HTTPURL: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// What is wrong with a URL; quotes no part of it.
    package struct Invalid: Error, CustomStringConvertible { package let description: String }

    package let isTLS: Bool
    package let address: HostPort
    /// Percent-encoded; may be empty.
    package var path: String
    /// Percent-encoded, without the `?`.
    package var query: String?

    package init(_ text: String) throws(Invalid) {
        guard let parts = URLParts(text), let port = ["http": 80, "https": 443][parts.scheme] else {
            throw Invalid(description: "the URL must begin with http:// or https://")
        }
        guard text.utf8.allSatisfy({ $0.isVisible && $0 != UInt8(ascii: "\\") }), parts.fragment == nil else {
            throw Invalid(description: "the URL must be ASCII, without spaces, backslashes or #")
        }
        guard parts.userInfo == nil else { throw Invalid(description: "the URL must not contain a user or password") }
        guard let address = HostPort(parts.hosts.lowercased(), defaultPort: port) else {
            throw Invalid(description: "the URL needs a host, and its port must be from 1 to 65535")
        }
        (isTLS, self.address, path, query) = (port == 443, address, parts.path, parts.query)
    }

    /// Adds to the path and to the query, encoding both.
    package func appending(path: String = "", query: [(name: String, value: String)] = []) -> HTTPURL {
        var url = self
        if url.path.hasSuffix("/"), path.hasPrefix("/") { url.path.removeLast() }
        url.path += path.percentEncoded(keeping: "/")
        if !query.isEmpty { url.query = (url.query.map { $0 + "&" } ?? "") + Form.encode(query) }
        return url
    }

    /// The whole URL, including any secrets in the query.
    package var text: String { description + (query.map { "?" + $0 } ?? "") }

    package var description: String {
        let hidden = address.port == (isTLS ? 443 : 80) ? ":\(address.port)".count : 0
        return "\(isTLS ? "https" : "http")://\(address.description.dropLast(hidden))\(path)"
    }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
