import Basics
import HTTPTypes
package import KeeperConfiguration
import Storage

/// Signs and verifies the console's session cookies, which are stateless and valid on every node.
///
/// The value is `EXPIRY:SIGNATURE:CLIENT`. The signature also covers the key that was used to log in, so a session ends
/// when that key expires or is revoked.
///
/// Browsers send a cookie to every port of its host (RFC 6265, 8.5), so the cookie alone grants nothing. It is bound to
/// a random *proof*, which the console keeps in the storage of its own origin and sends in a header.
package struct Sessions: Sendable {
    package static let cookieName = "wxkeeper_session"
    static let proofHeader = HTTPField.Name("X-Wxkeeper-Session")!
    package static let lifetimeSeconds = 12 * 3600
    /// The permissions that a session can use.
    ///
    /// A session cannot call the gateway or read tokens.
    static let permissions: Set<Client.Permission> = [.observe, .operate, .admin]
    private static let cookiePrefix = Array("\(cookieName)=".utf8)
    /// Several times the length of the longest cookie that we issue.
    private static let maxCookieBytes = 512

    let keyring: Keyring

    /// Extracts the session cookie, as `NAME=VALUE`, from a `Cookie` header.
    ///
    /// The header may contain thousands of other cookies in any encoding.
    static func cookie(in header: String) -> String? {
        let bytes = Array(header.utf8)
        let prefix = cookiePrefix
        let separator = UInt8(ascii: ";")

        var isAtStartOfCookie = true
        var index = 0
        while index < bytes.count {
            let byte = bytes[index]
            if isAtStartOfCookie, byte == prefix[0], bytes[index...].starts(with: prefix) {
                let cookie = bytes[index...].prefix(maxCookieBytes).prefix { $0.isVisible && $0 != separator }
                return String(utf8: cookie)
            }
            isAtStartOfCookie = byte == separator || (isAtStartOfCookie && byte.isSpaceOrControl)
            index += 1
        }
        return nil
    }

    /// Returns the value of a new cookie.
    ///
    /// `now` is in Unix seconds.
    package func issue(to holder: Directory.KeyHolder, proof: String, at now: Int) -> String {
        value(for: holder, proof: proof, expiry: now + Self.lifetimeSeconds)
    }

    /// Returns the logged-in client, or nil if the cookie is forged or expired, or if the key is no longer valid.
    func holder(of cookie: String, proof: String, in directory: Directory, at now: Int) -> Directory.KeyHolder? {
        let parts = cookie.split(separator: ":", maxSplits: 2)
        guard parts.count == 3, let expiry = Int(parts[0]), now < expiry else { return nil }
        guard let client = directory.client(id: String(parts[2])) else { return nil }

        let holders = client.keys.filter { $0.works(at: now) }.map { Directory.KeyHolder(client: client, key: $0) }
        let signers = keyring.perSecret.map(Sessions.init)
        return holders.first { holder in
            signers.contains { Crypto.isEqual($0.value(for: holder, proof: proof, expiry: expiry).utf8, cookie.utf8) }
        }
    }

    private func value(for holder: Directory.KeyHolder, proof: String, expiry: Int) -> String {
        let signed = holder.key.digest + "\(expiry) \(holder.client.id) \(proof)".utf8
        return "\(expiry):\(keyring.hmac(signed).hex):\(holder.client.id)"
    }
}
