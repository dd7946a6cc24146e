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
    /// How many different keys and passes we remove from one body, which is more than any SDK sends.
    ///
    /// Each costs a search of the whole body, and an unauthenticated client can send fake ones.
    private static let maxDistinctCredentials = 4

    /// Returns the body with every key or pass replaced by an empty value.
    ///
    /// Some SDKs repeat `access_token` or `secret` in a form or JSON body. Only small bodies that mention one of these
    /// names are parsed, so ordinary calls and uploads pass through unchanged and at no extra cost.
    /// - Throws: 403 if a key or pass is escaped in a way that we do not recognize, or there are too many.
    func withoutCredentials(knownTo directory: Directory) throws(APIError) -> [UInt8] {
        guard count <= RequestParameters.maxBodyBytes else { return self }
        // Without their first letters, the names also match `accessToken` and `AppSecret`.
        guard contains(text: "oken") || contains(text: "ecret") else { return self }

        let found = credentials(knownTo: directory).withoutDuplicates
        guard !found.isEmpty else { return self }
        guard found.count <= Self.maxDistinctCredentials else { throw APIError(.forbidden, .keyInBody) }

        var body = self
        for credential in found {
            // PHP's `json_encode` escapes slashes.
            for spelling in [credential, credential.percentEncoded(), credential.replacing("/", with: "\\/")] {
                body = body.removing(text: spelling)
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
}
