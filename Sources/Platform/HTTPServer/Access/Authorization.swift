import Basics
import FoundationEssentials
package import KeeperConfiguration

/// The value of an `Authorization` header: `Bearer KEY`, or `Basic` with a client ID and key.
package struct Authorization {
    private static let maxBytes = 2048

    let key: String
    /// Nil for `Bearer`.
    let basicUser: String?

    /// Whether the scheme is Basic.
    ///
    /// Browsers send Basic credentials automatically once an operator has logged in to the console.
    package var isBasic: Bool { basicUser != nil }

    /// Parses a header value, or returns nil if it is malformed or uses another scheme.
    package init?(_ header: String) {
        let bytes = header.utf8
        guard bytes.count <= Self.maxBytes, let space = bytes.firstIndex(of: UInt8(ascii: " ")) else { return nil }
        let scheme = String(utf8: bytes[..<space])
        let value = String(utf8: bytes[bytes.index(after: space)...])

        if scheme.equalsIgnoringCase("bearer") {
            key = value
            basicUser = nil
        } else if scheme.equalsIgnoringCase("basic") {
            guard let pair = Data(base64Encoded: value.trimmed), let colon = pair.firstIndex(of: UInt8(ascii: ":"))
            else {
                return nil
            }
            key = String(utf8: pair[(colon + 1)...])
            basicUser = String(utf8: pair[..<colon])
        } else {
            return nil
        }
    }
}

extension Requester {
    /// Looks up the key in an `Authorization` header, and checks that a Basic user name matches the key's client.
    package func holder(of authorization: Authorization) -> Directory.KeyHolder? {
        guard let holder = holder(ofKey: authorization.key) else { return nil }
        if let id = authorization.basicUser, !id.hasSameBytes(as: holder.client.id) { return nil }
        return holder
    }
}
