/// A URL of any scheme, split into `scheme://userInfo@hosts/path?query#fragment`.
///
/// Nothing is validated or decoded.
package struct URLParts: Sendable {
    /// The scheme, in lower case.
    package var scheme: String
    package var userInfo: String?
    /// The host and port.
    ///
    /// A Redis URL may list several.
    package var hosts: String
    /// The path with its leading slash, or empty.
    package var path: String
    package var query: String?
    package var fragment: String?

    /// Splits the text into its parts, or returns nil if it does not begin with a scheme and `://`.
    package init?(_ text: String) {
        let bytes = Array(text.utf8)
        let separator = "://".utf8

        let schemeBytes = bytes.prefix { $0.isUnreserved || $0 == UInt8(ascii: "+") }
        let afterScheme = bytes.dropFirst(schemeBytes.count)
        guard !schemeBytes.isEmpty, afterScheme.starts(with: separator) else { return nil }
        scheme = String(utf8: schemeBytes).lowercased()

        // Work from the end, since each part may contain the delimiters of the parts before it.
        var rest = afterScheme.dropFirst(separator.count)
        fragment = Self.removeSuffix(after: "#", from: &rest)
        query = Self.removeSuffix(after: "?", from: &rest)
        path = Self.removeSuffix(after: "/", from: &rest).map { "/" + $0 } ?? ""

        // Split at the last `@`, since a password may contain one.
        if let atSign = rest.lastIndex(of: UInt8(ascii: "@")) {
            userInfo = String(utf8: rest[..<atSign])
            rest = rest[(atSign + 1)...]
        }
        hosts = String(utf8: rest)
    }

    /// Truncates `bytes` at the first delimiter and returns what followed it, or nil if there is no delimiter.
    private static func removeSuffix(after delimiter: Unicode.Scalar, from bytes: inout ArraySlice<UInt8>) -> String? {
        guard let index = bytes.firstIndex(of: UInt8(ascii: delimiter)) else { return nil }
        let suffix = String(utf8: bytes[(index + 1)...])
        bytes = bytes[..<index]
        return suffix
    }
}
