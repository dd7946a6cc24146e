import Basics

/// Masks any part of an AppSecret in WeChat's response to a login.
///
/// Matching ignores case and includes the percent-encoded form. An AppSecret is short and never expires, so even a
/// fragment is sensitive, and a login response is small enough that we can afford to check for every fragment.
/// `String.redacting` masks even shorter runs, but only in logs, where a false match is harmless. Here a false
/// match would corrupt a user's openid or session key. See `TokenMask` for why a simpler check is enough for tokens.
struct SecretMask {
    /// Short enough to catch a truncated secret, and too long to appear in an openid by chance.
    private static let runLength = 8

    /// Every substring of the secret that has `runLength` bytes, in lowercase.
    private let runs: Set<ArraySlice<UInt8>>

    init(_ secret: Secret) {
        let spellings = [secret.reveal(), secret.reveal().percentEncoded()]
        runs = Set(spellings.flatMap { Self.runs(in: Array($0.utf8)) })
    }

    /// Returns the bytes with every fragment of the secret overwritten by `*`.
    func applied(to bytes: [UInt8]) -> [UInt8] {
        var masked = bytes
        for run in Self.runs(in: bytes) where runs.contains(run) {
            masked.replaceSubrange(run.indices, with: repeatElement(UInt8(ascii: "*"), count: run.count))
        }
        return masked
    }

    /// Whether the text contains a fragment of the secret after percent-decoding.
    func matchesAfterPercentDecoding(_ text: String) -> Bool {
        Self.runs(in: Array(text.percentDecoded.utf8)).contains(where: runs.contains)
    }

    private static func runs(in bytes: [UInt8]) -> [ArraySlice<UInt8>] {
        let lowercased = bytes.map(\.asciiLowercased)
        return lowercased.indices.dropLast(runLength - 1).map { lowercased[$0..<$0 + runLength] }
    }
}
