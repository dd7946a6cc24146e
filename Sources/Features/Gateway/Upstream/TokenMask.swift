import Basics
import CurlClient
import KeeperCore

/// Masks the token if an error page or a redirect echoes our URL, even in truncated form.
///
/// This is less thorough than `SecretMask`. It runs on the start of every response, including files, so it must be
/// cheap and avoid false matches. Matching a prefix is enough, because a token is useless without its first bytes,
/// expires in two hours, and never needs percent-encoding.
struct TokenMask {
    /// The minimum prefix length to mask.
    ///
    /// A shorter prefix of the token reveals nothing, and could appear in a file by chance.
    private static let minMatchLength = 16

    private let secret: [UInt8]

    init(_ token: Token) {
        secret = Array(token.secret.utf8)
    }

    /// Masks the reason phrase, the headers and the body, without changing the body's length.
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
        let shortestMatch = secret.prefix(Self.minMatchLength)
        var masked = bytes
        for start in masked.indices where masked[start] == secret.first {
            // Check this first, because counting allocates.
            guard masked[start...].starts(with: shortestMatch) else { continue }
            let matchCount = zip(masked[start...], secret).prefix(while: ==).count
            let stars = repeatElement(UInt8(ascii: "*"), count: matchCount)
            masked.replaceSubrange(start..<start + matchCount, with: stars)
        }
        return masked
    }
}
