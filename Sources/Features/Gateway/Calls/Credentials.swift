import Basics
import HTTPServer
import HTTPTypes
import KeeperConfiguration

// Keys and passes must not reach WeChat. `QueryField` removes them from the query. This file covers the path and the
// body.

extension Directory {
    /// Whether the entire text is a client key or a pass.
    func isCredential(_ text: String) -> Bool {
        // A key from `keygen` may already be valid on another node before this node has reloaded.
        let isKey = knows(key: text) || GeneratedKey.resembles(text)
        return isKey || Pass(unverified: text) != nil
    }
}

extension WeChatPath {
    /// Whether any segment is a key or a pass.
    ///
    /// The path must be plain (see `isPlain`).
    func containsCredential(knownTo directory: Directory) -> Bool {
        let segments = Array(text.utf8).split(separator: UInt8(ascii: "/"))
        return segments.contains { $0.count >= Client.minKeyBytes && directory.isCredential(String(utf8: $0)) }
    }
}

extension [UInt8] {
    /// Returns the body with every key or pass replaced by an empty value.
    ///
    /// Some SDKs repeat `access_token` or `secret` in a form or JSON body. Only small bodies that mention one of these
    /// names are parsed, so ordinary calls and uploads pass through unchanged and at no extra cost.
    /// - Throws: 403 if a key or pass is escaped in a way that we do not recognize.
    func withoutCredentials(knownTo directory: Directory) throws(APIError) -> [UInt8] {
        guard count <= RequestParameters.maxBodyBytes else { return self }
        // Without their first letters, the names also match `accessToken` and `AppSecret`.
        guard mentions("oken") || mentions("ecret") else { return self }

        var body = self
        for credential in credentials(knownTo: directory) {
            // PHP's `json_encode` escapes slashes.
            for spelling in [credential, credential.percentEncoded(), credential.replacing("/", with: "\\/")] {
                body.replace(spelling.utf8, with: [])
            }
        }
        guard body.credentials(knownTo: directory).isEmpty else { throw APIError(.forbidden, .keyInBody) }
        return body
    }

    private func credentials(knownTo directory: Directory) -> [String] {
        let fields = try? RequestParameters(query: RequestParameters(), method: .post, body: self)
        // Finds values at any depth of a JSON or XML document.
        let parts = split { #""<>[]"#.utf8.contains($0) }.filter { $0.count >= Client.minKeyBytes }
        let nested = parts.prefix(RequestParameters.maxCount).map { String(utf8: $0) }
        let candidates = (fields?.pairs.map(\.value) ?? []) + nested
        return candidates.filter(directory.isCredential).map(\.trimmed)
    }

    private func mentions(_ name: String) -> Bool {
        let bytes = [UInt8](name.utf8)
        return indices.contains { self[$0] == bytes[0] && self[$0...].starts(with: bytes) }
    }
}
