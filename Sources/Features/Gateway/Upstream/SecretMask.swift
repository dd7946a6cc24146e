import Basics

/// Hides an AppSecret in WeChat's answer to a login: any part of it, plain or as in a URL, in any case.
///
/// An AppSecret is short and never expires, so every part of it counts, and a login's answer is small enough for such
/// a search. `String.redacting` hides even shorter runs, because it serves the log, where a false match does no harm;
/// here one would spoil a user's openid or session key. `TokenMask` says why a token needs less.
struct SecretMask {
    /// Short enough to catch a quotation that was cut, and too long to occur in an openid by chance.
    private static let runLength = 8

    /// Every run of that many bytes in the secret, in lower case.
    private let runs: Set<ArraySlice<UInt8>>

    init(_ secret: Secret) {
        let spellings = [secret.reveal(), secret.reveal().percentEncoded()]
        runs = Set(spellings.flatMap { Self.runs(in: Array($0.utf8)) })
    }

    /// The bytes with a `*` for each one that belongs to a quotation.
    func applied(to bytes: [UInt8]) -> [UInt8] {
        var masked = bytes
        for run in Self.runs(in: bytes) where runs.contains(run) {
            masked.replaceSubrange(run.indices, with: repeatElement(UInt8(ascii: "*"), count: run.count))
        }
        return masked
    }

    /// Whether a string, once it is percent-decoded, shows a part of the secret.
    func findsEscapedQuotation(in text: String) -> Bool {
        Self.runs(in: Array(text.percentDecoded.utf8)).contains(where: runs.contains)
    }

    private static func runs(in bytes: [UInt8]) -> [ArraySlice<UInt8>] {
        let lowercased = bytes.map(\.asciiLowercased)
        return lowercased.indices.dropLast(runLength - 1).map { lowercased[$0..<$0 + runLength] }
    }
}
