import Basics
import HTTPTypes
import KeeperConfiguration
import KeeperHTTP

// Keys and passes must not reach WeChat. `QueryField` keeps them out of a query, and this file out of the rest.

extension Directory {
    /// Whether the whole text is a client's key or a pass.
    func isCredential(_ text: String) -> Bool {
        // A key from `keygen` may already work at another node, before this one has been reloaded.
        let isKey = knows(key: text) || GeneratedKey.resembles(text)
        return isKey || Pass(unverified: text) != nil
    }
}

extension WeChatPath {
    /// Whether a segment is a key or a pass; call it only for a plain path.
    func holdsCredential(knownTo directory: Directory) -> Bool {
        let segments = Array(text.utf8).split(separator: UInt8(ascii: "/"))
        return segments.contains { $0.count >= Self.minKeyBytes && directory.isCredential(String(utf8: $0)) }
    }
}

extension [UInt8] {
    /// The same body, with an empty value for each field that is a key or a pass.
    ///
    /// Some SDKs repeat `access_token` or `secret` in a form or in JSON. Only a small body that mentions one of the
    /// two is parsed, so that ordinary calls and uploads cost nothing more and keep their bytes.
    func withoutCredentials(knownTo directory: Directory) -> [UInt8] {
        guard count <= RequestParameters.maxBodyBytes else { return self }
        guard mentions("access_token") || mentions("secret") else { return self }
        guard let fields = try? RequestParameters(query: RequestParameters(), method: .post, body: self) else {
            return self
        }

        var body = self
        for field in fields.pairs where directory.isCredential(field.value) {
            let credential = field.value.trimmed
            for spelling in [credential, credential.percentEncoded()] {
                body.replace(spelling.utf8, with: [])
            }
        }
        return body
    }

    private func mentions(_ name: String) -> Bool {
        let bytes = [UInt8](name.utf8)
        return indices.contains { self[$0] == bytes[0] && self[$0...].starts(with: bytes) }
    }
}
