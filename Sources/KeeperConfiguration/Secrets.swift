import Basics
import KeeperCore

/// A secret is written as `{ file: … }`, `{ env: … }` or `{ value: … }`, and no part of it reaches a message.
extension Value {
    /// Anything shorter can be guessed offline, for example from one message between two nodes.
    static let shortestSecret = 16
    static let hidden = ("a value (not shown)", "写法不对（内容已隐藏）")
    private static let sources = ["file", "env", "value"]

    /// Passwords that somebody else chooses may be shorter than our own secrets.
    func secret(shortest: Int = shortestSecret) -> Secret? {
        guard isGiven || isRequired, let text = secretText() else { return nil }
        let found: Words
        if !text.utf8.allSatisfy(\.isVisible) {
            found = ("a secret with a space, or an invisible or non-ASCII character", "密钥里有空格、不可见字符或非 ASCII 字符")
        } else if text.first == text.last, text.first == "\"" || text.first == "'" {
            found = ("a secret in quotes, which docker --env-file does not remove", "密钥两端带引号（docker --env-file 不会去掉引号）")
        } else if !(shortest...512).contains(text.utf8.count) {
            found = ("a secret of \(text.utf8.count) characters", "密钥长度为 \(text.utf8.count)")
        } else {
            return Secret(text)
        }
        reject(
            found: found,
            allowed: ("\(shortest) to 512 printable ASCII characters", "\(shortest) 到 512 个可见的 ASCII 字符")
        )
        return nil
    }

    /// The SHA-256 of a client key, which may also be written as `{ sha256: … }`.
    func keyDigest() -> [UInt8]? {
        guard let source = isFromVariable ? "value" : onlyKey(of: ["sha256"] + Self.sources) else { return nil }
        guard source == "sha256" else { return secret().map { Crypto.sha256($0.reveal().utf8) } }
        return self[source].read(("the 64 hex digits that wxkeeper keygen prints", "wxkeeper keygen 输出的 64 位十六进制数")) {
            $0.utf8.count == 64 ? [UInt8](hex: $0) : nil
        }
    }

    func webhookURL() -> Secret? {
        guard let secret = secret(shortest: 1) else { return nil }
        guard let url = try? HTTPURL(secret.reveal()) else {
            reject(found: Self.hidden, allowed: ("an https:// or http:// URL", "https:// 或 http:// 开头的 URL"))
            return nil
        }
        if !url.isTLS, !url.address.isLoopback {
            warn(
                "http:// reveals the webhook's key on the network; use https://",
                "http:// 会明文传输 webhook 地址，建议改用 https://"
            )
        }
        return secret
    }

    func proxyURL() -> Secret? {
        let allowed = ("http://[user:password@]host:port", "http://[用户名:密码@]主机:端口")
        guard let text = urlWithPassword(allowed) else { return nil }
        guard let url = URLParts(text), url.scheme == "http", HostPort(url.hosts) != nil, url.path.utf8.count <= 1,
            url.query == nil, url.fragment == nil, text.utf8.allSatisfy(\.isVisible)
        else {
            reject(found: Self.hidden, allowed: allowed)
            return nil
        }
        return Secret(text)
    }

    /// A URL that is written either plainly or like a secret.
    func urlWithPassword(_ allowed: Words) -> String? { isMapping ? secretText() : read(allowed) { $0 } }

    private func secretText() -> String? {
        if isFromVariable { return written }
        switch onlyKey(of: Self.sources) {
        case nil:
            return nil
        case "file":
            return self["file"].file(limit: 4096, isSecret: true)?.text
        case "env":
            return self["env"].read(("the name of a variable", "环境变量名")) { $0 }.flatMap(lookUp)?.trimmed
        default:
            if reader.isPublic, self["value"].written?.contains("${") == false {
                warn(
                    "every user can read the secrets in this file; chown it to the user that runs wxkeeper, then chmod 600 it",
                    "配置文件里有密钥，但所有用户都能读；请先用 chown 把属主改为运行 wxkeeper 的用户，再执行 chmod 600"
                )
                reader.isPublic = false  // One warning covers the file.
            }
            return self["value"].read(("text", "文本")) { $0 }
        }
    }

    private func onlyKey(of keys: [String]) -> String? {
        let given = isMapping ? keys.filter { self[$0].isGiven } : []
        if given.count == 1 { return given[0] }
        let forms = keys.map { "{ \($0): … }" }.joined(separator: ", ")
        reject(found: written == nil ? nil : Self.hidden, allowed: ("exactly one of \(forms)", "\(forms) 中的一种"))
        return nil
    }
}
