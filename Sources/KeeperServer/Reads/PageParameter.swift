import Basics

/// The parameter `url` of `/jssdk/config` as it was sent, before it is decoded.
///
/// People paste a page's address as it is, and libraries encode more or less of it: Python's aiohttp leaves `:`, `/` and
/// `?` alone. Mostly it does not matter which. Where it does, a guess would give a signature that WeChat rejects
/// without saying why, so the request is refused instead.
struct PageParameter {
    /// What every library escapes in a value: `#`, `%`, `&`, `+`, `;` and `=`.
    private static let escapesOfEncoders = ["%23", "%25", "%26", "%2B", "%3B", "%3D"]

    private let value: String
    private let isLast: Bool

    init(inQuery query: String) {
        let fields = query.utf8.split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
        let index = fields.firstIndex { $0.starts(with: "url=".utf8) }
        value = index.map { String(utf8: fields[$0].dropFirst("url=".utf8.count)) } ?? ""
        isLast = index == fields.indices.last
    }

    /// Whether it names another page if it was pasted than if it was encoded, and nothing shows which happened.
    var isAmbiguous: Bool {
        guard !showsEncoding else { return false }
        // In `url=https://s/p?id=1&type=jsapi`, whose parameter is `type`?
        let mayGoOn = contains("?") && !isLast
        // In `url=https://s/p?next=a%2Fb`, whose escape is `%2F`?
        let hasEscapes = !value.percentDecoded.hasSameBytes(as: value)
        return mayGoOn || (contains("://") && hasEscapes)
    }

    private var showsEncoding: Bool {
        // No encoder leaves a `=`, or escapes some slashes and not others.
        let showsPasting = contains("=") || (contains("/") && contains("%2F"))
        return !showsPasting && Self.escapesOfEncoders.contains(where: contains)
    }

    /// Ignores case, as escapes do.
    private func contains(_ part: String) -> Bool {
        let bytes = Array(value.printable(limit: .max).uppercased().utf8)
        return bytes.firstRange(of: part.utf8) != nil
    }
}
