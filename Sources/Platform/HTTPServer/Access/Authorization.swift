import Basics
import FoundationEssentials
package import KeeperConfiguration

/// The value of an `Authorization` header: `Bearer KEY`, or `Basic` with a client's id and key.
package struct Authorization {
    private static let maxBytes = 2048

    let key: String
    /// Nil for `Bearer`.
    let basicUser: String?

    /// Whether a browser may have added it by itself, as it does once an operator has logged in to the status page.
    package var isBasic: Bool { basicUser != nil }

    /// Nil for any other scheme, and if the value is malformed.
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
    /// Whose key is in an `Authorization` header.
    package func holder(of authorization: Authorization) -> Directory.KeyHolder? {
        guard let holder = holder(ofKey: authorization.key) else { return nil }
        if let id = authorization.basicUser, !id.hasSameBytes(as: holder.client.id) { return nil }
        return holder
    }
}
