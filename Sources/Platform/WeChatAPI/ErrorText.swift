import Basics
import KeeperCore

/// WeChat's `errmsg`, and the parts of it that are safe to show.
///
/// These parts end up in logs and in operators' chats, and the text may quote our request or anything that a caller
/// sent. So only parts with a known format are extracted. A typical text is
/// `invalid ip 203.0.113.7 ipv6 ::ffff:203.0.113.7, not in whitelist rid: 6aac005a-01bfdbee-79769285`.
struct ErrorText {
    private static let maxBytes = 1000
    /// A longer word could be a token that we do not know about.
    private static let maxWordBytes = 23
    private static let requestIDLabel: Substring = "rid:"

    let requestID: Excerpt?
    /// The words are printable ASCII, so it is safe to treat them as characters.
    private let words: [Substring]

    init(_ errmsg: String, hiding secret: String) {
        let text = errmsg.printable(limit: Self.maxBytes).redacting([secret])
        // Search the redacted text, because an AppSecret looks like one of WeCom's IDs.
        requestID = WeChatReply.requestID(in: text).map { Excerpt($0) }
        words = text.split { " ,;".contains($0) }
    }

    /// The first IP address in the text.
    var address: Excerpt? {
        guard let address = words.first(where: Self.isAddress) else { return nil }
        return Excerpt(String(address))
    }

    /// The words before the request id that are safe to display, or nil if there are none.
    var plainWords: Excerpt? {
        let plainWords = words.prefix { $0 != Self.requestIDLabel }.compactMap(Self.plainWord)
        guard !plainWords.isEmpty else { return nil }
        return Excerpt(plainWords.joined(separator: " "))
    }

    private static func isAddress(_ word: Substring) -> Bool {
        // WeChat sometimes masks parts of the address with asterisks.
        let unmasked = word.map { $0 == "*" ? "0" : $0 }
        return IPAddress(String(unmasked)) != nil
    }

    /// The word without trailing punctuation, or nil if a chat could render it as a link, a mention or markup.
    private static func plainWord(_ word: Substring) -> Substring? {
        if word == "<redacted>" { return word }

        let endsInPunctuation = word.hasSuffix(".") || word.hasSuffix(":")
        let stem = endsInPunctuation ? word.dropLast() : word
        guard (1...maxWordBytes).contains(stem.utf8.count) else { return nil }

        let isPlain = stem.utf8.allSatisfy { $0.isAlphanumeric || "_-'".utf8.contains($0) }
        return isPlain ? stem : nil
    }
}
