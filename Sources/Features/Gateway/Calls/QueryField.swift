import Basics
import HTTPServer
import KeeperConfiguration

/// One `name=value` of a caller's query, on its way to WeChat.
struct QueryField {
    /// The parameters that are meant for us, in their only valid spelling.
    static let ownNames = ["access_token", "from_appid"]
    private static let foldedOwnNames = ownNames.map(fold)
    /// The configuration accepts no shorter key; see `Value.minSecretLength` there.
    private static let minKeyBytes = 16
    private static let maxPhrases = 8

    let name: String
    let value: String
    /// The name's letters and digits in lower case, since nobody knows which spellings WeChat takes for the same name.
    let foldedName: String
    /// As WeChat will get it.
    let encoded: String

    init(name: String, value: String) {
        self.name = name
        self.value = value
        foldedName = Self.fold(name)
        encoded = Form.encode([(name, value)])
    }

    /// Keeps the caller's spelling, except for `;`, which some servers take for `&`.
    private init(asSent bytes: ArraySlice<UInt8>) {
        let decoded = Form.fields(bytes, plusIsSpace: false)[0]
        name = decoded.name
        value = decoded.value
        foldedName = Self.fold(name)
        encoded = String(utf8: bytes).percentEncoded(keeping: "%=+,/:?@!$'()*[]|")
    }

    /// The fields of a query; nil if there are too many.
    static func all(in query: String?) -> [QueryField]? {
        let parts = Array((query ?? "").utf8).split(separator: UInt8(ascii: "&"))
        guard parts.count <= RequestParameters.maxCount else { return nil }
        return parts.map { QueryField(asSent: $0) }
    }

    /// Whether it is one of `ownNames`, in any spelling.
    var isMeantForUs: Bool { Self.foldedOwnNames.contains(foldedName) }

    /// With `debug`, WeCom shows our request, token included, to whoever has the hint in its answer.
    ///
    /// A server may also take `debug[0]` for it, which is folded to `debug0`.
    fileprivate var isDebugFlag: Bool {
        let nameWithoutIndex = foldedName.utf8.prefix { !$0.isDigit }
        return nameWithoutIndex.elementsEqual("debug".utf8)
    }

    /// Whether the name or the value has a client's key or a pass in it.
    fileprivate func holdsCredential(knownTo directory: Directory) -> Bool {
        let candidates = Self.possibleCredentials(in: name) + Self.possibleCredentials(in: value)
        return candidates.contains(where: directory.isCredential)
    }

    private static func fold(_ name: String) -> String {
        String(utf8: name.utf8.filter(\.isAlphanumeric).map(\.asciiLowercased))
    }

    /// Keys are known only by their hashes, so we cannot search for one, and must guess where it begins and ends.
    private static func possibleCredentials(in text: String) -> [String] {
        // A URL inside the value has been encoded once more.
        let bytes = Array(text.percentDecoded.utf8)
        // This finds the KEY of `https://host/?k=KEY`.
        let words = bytes.split { !$0.isAlphanumeric && !"_-".utf8.contains($0) }.filter { $0.count >= minKeyBytes }
        // A key of somebody's own choosing may have punctuation; this finds it in `Bearer a+key/`.
        let phrases = bytes.split(maxSplits: maxPhrases) { " \"'&;".utf8.contains($0) }
        return [text.trimmed] + (words + phrases).map { String(utf8: $0) }
    }
}

extension [QueryField] {
    /// The fields that WeChat may see; the log says if there were others.
    ///
    /// SDKs send what they take for the secret or the token under many names and to paths that do not need it, so such
    /// a field is dropped and the call goes on.
    func safeForWeChat(client: String?, directory: Directory, log: RequestLog) -> [QueryField] {
        let safe = filter { !$0.isDebugFlag && !$0.holdsCredential(knownTo: directory) }
        if safe.count < count {
            log.warn(.parameterDropped(client: client), client: client)
        }
        return safe
    }
}
