import Basics

/// The raw `url` parameter of `/jssdk/config`, before percent-decoding.
///
/// Users paste a page's URL unencoded, and libraries differ in how much they encode: Python's aiohttp leaves `:`, `/`
/// and `?` alone. Usually this makes no difference. When it does, we reject the request, because a wrong guess would
/// produce a signature that WeChat rejects without saying why.
struct PageParameter {
    private static let prefix = "url=".utf8
    /// The escapes that every URL encoder produces, for `#`, `%`, `&`, `+`, `;` and `=`.
    private static let standardEscapes = ["%23", "%25", "%26", "%2b", "%3b", "%3d"]

    /// The value, lowercased because percent escapes are case-insensitive.
    private let value: [UInt8]
    private let isLastParameter: Bool

    /// Finds the first `url` in a query; if there is none, the value is empty.
    init(inQuery query: String) {
        let fields = query.utf8.split(separator: UInt8(ascii: "&"), omittingEmptySubsequences: false)
        guard let index = fields.firstIndex(where: { $0.starts(with: Self.prefix) }) else {
            value = []
            isLastParameter = false
            return
        }
        value = fields[index].dropFirst(Self.prefix.count).map(\.asciiLowercased)
        isLastParameter = index == fields.count - 1
    }

    /// Whether we cannot tell if the value was encoded, and the two interpretations give different URLs.
    var isAmbiguous: Bool {
        if isDefinitelyEncoded { return false }

        // In `url=https://s/p?id=1&type=jsapi`, the parameter `type` may be ours or the page's.
        let mayOwnNextParameter = contains("?") && !isLastParameter
        // In `url=https://s/p?next=a%2Fb`, the escape may be the library's or the page's.
        let mayOwnEscapes = contains("://") && hasEscapes
        return mayOwnNextParameter || mayOwnEscapes
    }

    private var isDefinitelyEncoded: Bool {
        // No encoder leaves `=` unescaped, or escapes some slashes and not others.
        let hasMixedSlashes = contains("/") && contains("%2f")
        let isDefinitelyUnencoded = contains("=") || hasMixedSlashes
        return !isDefinitelyUnencoded && Self.standardEscapes.contains(where: contains)
    }

    private var hasEscapes: Bool {
        let text = String(utf8: value)
        return !text.percentDecoded.hasSameBytes(as: text)
    }

    private func contains(_ part: String) -> Bool {
        value.contains(text: part)
    }
}
