/// A host and a port, written as `host:port` or `[IPv6]:port`.
package struct HostPort: Hashable, Sendable, CustomStringConvertible {
    /// The longest name that DNS allows, in bytes.
    private static let maxHostLength = 253

    /// A name or an IP address, without brackets.
    package var host: String
    package var port: Int

    package init(host: String, port: Int) {
        self.host = host
        self.port = port
    }

    /// Parses a host and a port from 1 to 65535.
    ///
    /// The port is optional if there is a default.
    package init?(_ text: some StringProtocol, defaultPort: Int? = nil) {
        var hostText = String(text)
        var port = defaultPort

        // Colons inside a bracketed IPv6 address are not port separators.
        if text.last != "]", let colon = text.lastIndex(of: ":") {
            let digits = text[colon...].dropFirst()
            guard digits.utf8.allSatisfy(\.isDigit) else { return nil }
            hostText = String(text[..<colon])
            port = Int(digits)
        }

        guard let port, (1...65_535).contains(port) else { return nil }
        guard let host = Self.host(from: hostText) else { return nil }
        self.init(host: host, port: port)
    }

    /// Returns the host without its brackets, or nil if the text is neither a name nor an address.
    private static func host(from text: String) -> String? {
        guard (1...maxHostLength).contains(text.utf8.count) else { return nil }

        let isBracketedIPv6 = text.first == "[" && text.last == "]" && text.contains(":")
        if isBracketedIPv6 {
            let address = String(text.dropFirst().dropLast())
            return IPAddress(address) == nil ? nil : address
        }
        return text.utf8.allSatisfy(\.isUnreserved) ? text : nil
    }

    package var description: String { "\(bracketedHost):\(port)" }

    /// The host as it is written in a URL, with brackets around an IPv6 address.
    var bracketedHost: String { host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host }

    /// Whether the host is `localhost` or a loopback address.
    ///
    /// Names are not resolved.
    package var isLoopback: Bool {
        guard let address = IPAddress(host) else { return host == "localhost" }
        return address.isLoopback
    }

    /// Whether the host is this machine or a private address.
    ///
    /// Host names other than `localhost` don't count as private, because they could resolve to anything.
    package var isPrivate: Bool {
        guard let address = IPAddress(host) else { return isLoopback }
        return address.isPrivate
    }

    /// Whether the host is a specific machine rather than a wildcard (`0.0.0.0`, `0` or `::`).
    package var isConcrete: Bool {
        guard let address = IPAddress(host) else { return host != "0" }
        return !address.isUnspecified
    }
}
