import Basics
import HTTPServer
import HTTPTypes
import KeeperConfiguration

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
    /// - Throws: 403 if one is escaped in a way that we do not recognize.
    func withoutCredentials(knownTo directory: Directory) throws(Failure) -> [UInt8] {
        guard count <= RequestParameters.maxBodyBytes else { return self }
        guard mentions("access_token") || mentions("secret") else { return self }

        var body = self
        for credential in credentials(knownTo: directory) {
            // PHP's `json_encode` escapes slashes.
            for spelling in [credential, credential.percentEncoded(), credential.replacing("/", with: "\\/")] {
                body.replace(spelling.utf8, with: [])
            }
        }
        guard body.credentials(knownTo: directory).isEmpty else { throw Failure(.forbidden, .keyInBody) }
        return body
    }

    private func credentials(knownTo directory: Directory) -> [String] {
        let fields = try? RequestParameters(query: RequestParameters(), method: .post, body: self)
        return fields?.pairs.map(\.value).filter(directory.isCredential).map(\.trimmed) ?? []
    }

    private func mentions(_ name: String) -> Bool {
        let bytes = [UInt8](name.utf8)
        return indices.contains { self[$0] == bytes[0] && self[$0...].starts(with: bytes) }
    }
}
