import Basics
import KeeperConfiguration

extension WeChatPath {
    private static let maxRecordedBytes = 100
    private static let maxWordBytes = 48

    /// Returns the path for the call log and the usage, with `*` in place of each segment that is not a word.
    ///
    /// WeChat's paths consist of words. Any other segment is a caller's error, and may be a key, a pass, an openid or a
    /// query that lacks its `?`.
    func recorded(knownTo directory: Directory) -> String {
        var recorded: [UInt8] = []
        recorded.reserveCapacity(Self.maxRecordedBytes)
        for segment in Array(text.utf8).split(separator: UInt8(ascii: "/")) {
            let isKept = Self.isWord(segment) && !Self.isKey(segment, knownTo: directory)
            let shown = isKept ? segment : [UInt8(ascii: "*")]
            guard recorded.count + shown.count < Self.maxRecordedBytes else { break }
            recorded.append(UInt8(ascii: "/"))
            recorded.append(contentsOf: shown)
        }
        return recorded.isEmpty ? "/" : String(utf8: recorded)
    }

    /// Whether the segment looks like `cgi-bin`, `jscode2session` or `getVideo`.
    private static func isWord(_ segment: ArraySlice<UInt8>) -> Bool {
        guard segment.count <= maxWordBytes else { return false }
        var digitsAndCapitals = 0
        for byte in segment {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "_"): continue
            case UInt8(ascii: "-") where segment.count < Client.minKeyBytes: continue
            case _ where byte.isAlphanumeric: digitsAndCapitals += 1
            default: return false
            }
        }
        return digitsAndCapitals <= 3
    }

    /// Catches user-chosen keys, which may look like words.
    private static func isKey(_ segment: ArraySlice<UInt8>, knownTo directory: Directory) -> Bool {
        segment.count >= Client.minKeyBytes && directory.knows(key: String(utf8: segment))
    }
}
