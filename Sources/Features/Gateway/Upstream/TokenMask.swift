import Basics
import CurlClient
import KeeperCore

/// Hides the token where an error page or a redirect quotes our URL, or the start of it.
///
/// The rule is narrower than that of `SecretMask`, because it runs over the start of every response, files included,
/// and must be cheap and leave those intact. It is enough because a token is useless without its start, expires in
/// two hours, and has no character that a URL would encode.
struct TokenMask {
    /// A shorter start of the token gives nothing away, and might occur in a file by chance.
    private static let minQuotationBytes = 16

    private let secret: [UInt8]

    init(_ token: Token) {
        secret = Array(token.secret.utf8)
    }

    /// The body keeps its length.
    func applied(to response: CurlResponse) -> CurlResponse {
        var masked = response
        masked.reason = String(utf8: applied(to: Array(response.reason.utf8)))
        for index in masked.headers.indices {
            masked.headers[index].value = applied(to: masked.headers[index].value)
        }
        masked.body = applied(to: response.body)
        return masked
    }

    private func applied(to bytes: [UInt8]) -> [UInt8] {
        var masked = bytes
        for start in masked.indices where masked[start] == secret.first {
            let matchCount = zip(masked[start...], secret).prefix(while: ==).count
            guard matchCount >= min(secret.count, Self.minQuotationBytes) else { continue }
            let stars = repeatElement(UInt8(ascii: "*"), count: matchCount)
            masked.replaceSubrange(start..<start + matchCount, with: stars)
        }
        return masked
    }
}
