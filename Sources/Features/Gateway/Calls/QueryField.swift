import Basics
import HTTPServer
import KeeperConfiguration

/// One `name=value` pair from a caller's query, to be forwarded to WeChat.
struct QueryField {
    /// The parameters that the gateway itself consumes, in their only valid spelling.
    static let reservedNames = ["access_token", "from_appid"]
    private static let foldedReservedNames = reservedNames.map(fold)
    private static let maxPhrases = 8

    let name: String
    let value: String
    /// The name reduced to lowercase letters and digits.
    ///
    /// We compare names in this form because we cannot know which spellings WeChat treats as equal.
    let foldedName: String
    /// Nil if the field is not from the caller's query.
    private let asSent: ArraySlice<UInt8>?

    init(name: String, value: String, asSent: ArraySlice<UInt8>? = nil) {
        self.name = name
        self.value = value
        self.asSent = asSent
        foldedName = Self.fold(name)
    }

    /// Returns a query's fields, or nil if there are too many.
    static func all(in query: RequestParameters) -> [QueryField]? {
        guard !query.exceedsLimit else { return nil }
        return zip(query.pairs, query.encodedFields).map { QueryField(name: $0.name, value: $0.value, asSent: $1) }
    }

    /// The field as it is sent to WeChat.
    ///
    /// It keeps the caller's encoding, but escapes `;`, which some servers treat as `&`.
    var encoded: String {
        guard let asSent else { return Form.encode([(name, value)]) }
        return String(utf8: asSent).percentEncoded(keeping: "%=+,/:?@!$'()*[]|")
    }

    /// Whether the name is one of `reservedNames`, in any spelling.
    var isReserved: Bool { Self.foldedReservedNames.contains(foldedName) }

    /// Whether this is WeCom's `debug` flag, which exposes our request and its token.
    ///
    /// With that flag, anyone who has the hint from the response can look up the request. A server may also read
    /// `debug[0]` as the flag, and that name folds to `debug0`.
    fileprivate var isDebugFlag: Bool {
        let nameWithoutIndex = foldedName.utf8.prefix { !$0.isDigit }
        return nameWithoutIndex.elementsEqual("debug".utf8)
    }

    /// Whether the name or the value contains a client key or a pass.
    fileprivate func containsCredential(knownTo directory: Directory) -> Bool {
        let candidates = Self.possibleCredentials(in: name) + Self.possibleCredentials(in: value)
        return candidates.contains(where: directory.isCredential)
    }

    private static func fold(_ name: String) -> String {
        if name.allBytesSatisfy({ $0.isAlphanumeric && $0 == $0.asciiLowercased }) { return name }
        return String(utf8: name.utf8.filter(\.isAlphanumeric).map(\.asciiLowercased))
    }

    /// Returns the substrings of `text` that could be a key.
    ///
    /// We only have the hashes of keys, so we cannot search for one and have to guess where it starts and ends.
    private static func possibleCredentials(in text: String) -> [String] {
        // Nearly all names and values are a single word.
        if text.allBytesSatisfy(isInWord) { return [text] }

        // A URL nested in the value is percent-encoded twice.
        let bytes = Array(text.percentDecoded.utf8)
        // Finds KEY in `https://host/?k=KEY`.
        let words = bytes.split { !isInWord($0) }
        // A user-chosen key may contain punctuation, as in `Bearer a+key/`.
        let phrases = bytes.split(maxSplits: maxPhrases) { " \"'&;".utf8.contains($0) }
        // A key that is configured by its hash may be shorter. We find it only at the end, as in `Bearer KEY`.
        let longParts = (words + phrases.dropLast()).filter { $0.count >= Client.minKeyBytes }
        return [text.trimmed] + (longParts + phrases.suffix(1)).map { String(utf8: $0) }
    }

    private static func isInWord(_ byte: UInt8) -> Bool {
        byte.isAlphanumeric || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "-")
    }
}

extension [QueryField] {
    /// Returns the fields that are safe to send to WeChat, and logs a warning if any were dropped.
    ///
    /// SDKs send their secret or token (in fact a key or a pass) under many names, even to paths that do not need it.
    /// We therefore drop these fields instead of rejecting the call.
    func safeForWeChat(client: String?, directory: Directory, log: RequestLog) -> [QueryField] {
        let safe = filter { !$0.isDebugFlag && !$0.containsCredential(knownTo: directory) }
        if safe.count < count {
            log.warn(.parameterDropped(client: client), client: client)
        }
        return safe
    }
}
