/// An `http` or `https` URL.
///
/// Validation is strict, to ensure that libcurl parses the URL the same way we do.
///
/// `description` omits the query, because it may contain secrets. Use `text` for the full URL.
package struct HTTPURL: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// A validation error that never includes any part of the URL.
    package struct Invalid: Error, CustomStringConvertible {
        package let description: String
    }

    package let isTLS: Bool
    package let address: HostPort
    /// The percent-encoded path, which may be empty.
    package var path: String
    /// The percent-encoded query, without the `?`.
    package var query: String?

    package init(_ text: String) throws(Invalid) {
        guard let parts = URLParts(text), ["http", "https"].contains(parts.scheme) else {
            throw Invalid(description: "the URL must begin with http:// or https://")
        }
        let hasOnlyPlainBytes = text.utf8.allSatisfy { $0.isVisible && $0 != UInt8(ascii: "\\") }
        guard hasOnlyPlainBytes, parts.fragment == nil else {
            throw Invalid(description: "the URL must be ASCII, without spaces, backslashes or #")
        }
        guard parts.userInfo == nil else {
            throw Invalid(description: "the URL must not contain a user or password")
        }
        let isTLS = parts.scheme == "https"
        guard let address = HostPort(parts.hosts.lowercased(), defaultPort: Self.defaultPort(isTLS: isTLS)) else {
            throw Invalid(description: "the URL needs a host, and its port must be from 1 to 65535")
        }

        self.isTLS = isTLS
        self.address = address
        self.path = parts.path
        self.query = parts.query
    }

    /// Returns a URL with the given path and query items percent-encoded and appended.
    package func appending(path: String = "", query: [(name: String, value: String)] = []) -> HTTPURL {
        appending(encodedPath: path.percentEncoded(keeping: "/"), query: query)
    }

    /// Like `appending(path:query:)`, for a path that is already percent-encoded.
    package func appending(encodedPath path: String, query: [(name: String, value: String)] = []) -> HTTPURL {
        var url = self

        if url.path.hasSuffix("/"), path.hasPrefix("/") {
            url.path.removeLast()
        }
        url.path += path

        if !query.isEmpty {
            let earlierFields = url.query.map { $0 + "&" } ?? ""
            url.query = earlierFields + Form.encode(query)
        }
        return url
    }

    /// The whole URL, including any secrets in the query.
    package var text: String {
        guard let query else { return description }
        return description + "?" + query
    }

    /// The URL, omitting the query and any default port.
    package var description: String {
        let scheme = isTLS ? "https://" : "http://"
        let hasDefaultPort = address.port == Self.defaultPort(isTLS: isTLS)
        let authority = hasDefaultPort ? address.bracketedHost : address.description
        return scheme + authority + path
    }

    package var customMirror: Mirror { Mirror(self, children: []) }

    private static func defaultPort(isTLS: Bool) -> Int { isTLS ? 443 : 80 }
}
