import Basics
import KeeperHTTP

/// One `name=value` of a caller's query, on its way to WeChat.
struct QueryField {
    /// The parameters that are meant for us, in their only valid spelling.
    static let ownNames = ["access_token", "from_appid"]
    private static let foldedOwnNames = ownNames.map(fold)
    /// Each field costs a few hashes, and strangers get this far.
    private static let maxCount = 100
    /// The configuration accepts no shorter key.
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

    /// The fields of a query; nil if there are more than 100.
    static func all(in query: String?) -> [QueryField]? {
        let parts = Array((query ?? "").utf8).split(separator: UInt8(ascii: "&"))
        return parts.count <= maxCount ? parts.map { QueryField(asSent: $0) } : nil
    }

    /// Whether it is one of `ownNames`, in any spelling.
    var isMeantForUs: Bool { Self.foldedOwnNames.contains(foldedName) }

    /// Whether WeChat may see the field.
    ///
    /// SDKs send what they take for the secret or the token under many names and to paths that do not need it, so such
    /// a field is dropped and the call goes on. With `debug`, WeCom shows our request, token included, to whoever has
    /// the hint in its answer.
    func mayBePassedOn(_ directory: Directory) -> Bool {
        let isDebug = foldedName.utf8.prefix { !$0.isDigit }.elementsEqual("debug".utf8)
        return !isDebug && !Self.holdsCredential(name, directory) && !Self.holdsCredential(value, directory)
    }

    private static func fold(_ name: String) -> String {
        String(utf8: name.utf8.filter(\.isAlphanumeric).map(\.asciiLowercased))
    }

    /// Keys are known only by their hashes, so one inside a longer text, such as a URL, is found only as a whole word.
    private static func holdsCredential(_ text: String, _ directory: Directory) -> Bool {
        // A URL inside the value has been encoded once more.
        let bytes = Array(text.percentDecoded.utf8)
        let words = bytes.split { !$0.isAlphanumeric && !"_-".utf8.contains($0) }.filter { $0.count >= minKeyBytes }
        // A key of somebody's own choosing may have punctuation, so try the text between spaces and quotes as well.
        let phrases = bytes.split(maxSplits: maxPhrases) { " \"'&;".utf8.contains($0) }
        let candidates = [text.trimmed] + (words + phrases).map { String(utf8: $0) }
        return candidates.contains { candidate in
            directory.knows(key: candidate) || looksGenerated(candidate) || Pass(unverified: candidate) != nil
        }
    }

    /// A key from `keygen` may already work at another node, before this one has been reloaded.
    private static func looksGenerated(_ word: String) -> Bool {
        word.utf8.starts(with: "wxk_".utf8) && word.utf8.count == 47
    }
}
