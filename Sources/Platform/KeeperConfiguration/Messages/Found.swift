package import Localization

/// What is wrong in a configuration: the first half of `found …; allowed: …`.
///
/// The English is a noun phrase that follows "found"; the Chinese is a clause of its own.
package struct Found: Localizable, Sendable {
    private let phrase: Localized

    private init(en: Localized.Template, zh: Localized.Template) {
        phrase = Localized(en: en, zh: zh)
    }

    package func text(in language: Language) -> String {
        phrase.text(in: language)
    }
}

extension Found {
    // MARK: YAML

    package static func invalidYAML(reason: String) -> Found {
        Found(en: "invalid YAML (\(reason))", zh: "YAML 语法错误（\(reason)）")
    }

    package static let secondDocument = Found(en: "a second document", zh: "文件里有多份文档")

    package static let oversizedDocument = Found(en: "deep nesting or too many values", zh: "嵌套过深或内容过多")

    package static let invalidKey = Found(en: "a key that is not a word", zh: "无效的键名")

    package static let alias = Found(en: "an alias", zh: "不支持别名（*）")

    package static func fullWidth(_ character: Unicode.Scalar) -> Found {
        Found(en: "the full-width `\(String(character))`", zh: "用了全角的 `\(String(character))`")
    }

    package static func invisible(_ character: Unicode.Scalar) -> Found {
        let padding = character.value < 0x100 ? "00" : ""
        let code = "U+" + padding + String(character.value, radix: 16, uppercase: true)
        return Found(en: "the full-width space or invisible character \(code)", zh: "含有全角空格或不可见字符 \(code)")
    }

    // MARK: Values and keys

    package static let nothing = Found(en: "nothing", zh: "未填写")

    package static func text(_ text: Quotation) -> Found {
        Found(en: "\(text)", zh: "不能填 \(text)")
    }

    package static func list(count: Int) -> Found {
        Found(en: "a list of \(count)", zh: "写成了 \(count) 项的列表")
    }

    package static let mapping = Found(en: "a mapping", zh: "写法不对")

    package static func duplicate(of keyPath: String) -> Found {
        Found(en: "the same as in \(keyPath)", zh: "与 \(keyPath) 重复")
    }

    package static func unknownKey(_ key: Quotation) -> Found {
        Found(en: "an unknown key, \(key)", zh: "未知的配置项 \(key)")
    }

    package static let repeatedKey = Found(en: "this key again", zh: "重复的配置项")

    package static let keyWithoutEffect = Found(en: "a key that has no effect here", zh: "该配置项在这里不起作用")

    package static let bothKeyAndKeys = Found(en: "both", zh: "两个都写了")

    package static let keyOfFile = Found(en: "a setting that cannot be changed at run time", zh: "该项不能在线设置")

    package static let otherName = Found(en: "another name than in the path", zh: "与路径中的名称不一致")

    package static let adminForDefault = Found(en: "admin for the client default", zh: "客户端 default 不能有 admin 权限")

    // MARK: Variables

    package static func unsetVariable(_ name: String) -> Found {
        Found(en: "the unset variable \(name)", zh: "环境变量 \(name) 未设置")
    }

    package static let unclosedVariable = Found(en: "${ without }", zh: "${ 后面缺少 }")

    // MARK: Secrets

    package static let hiddenValue = Found(en: "a value (not shown)", zh: "写法不对（内容已隐藏）")

    package static let unprintableSecret = Found(
        en: "a secret with a space, or an invisible or non-ASCII character",
        zh: "密钥里有空格、不可见字符或非 ASCII 字符"
    )

    package static let quotedSecret = Found(
        en: "a secret in quotes, which docker --env-file does not remove",
        zh: "密钥两端带引号（docker --env-file 不会去掉引号）"
    )

    package static func secret(length: Int) -> Found {
        Found(en: "a secret of \(length) characters", zh: "密钥长度为 \(length)")
    }

    // MARK: Files and certificates

    package static func unreadableFile(reason: String) -> Found {
        Found(en: "a file that cannot be read (\(reason))", zh: "文件读取失败（\(reason)）")
    }

    package static let fileWithoutCertificate = Found(en: "a file without a certificate", zh: "文件里没有证书")

    package static let fileWithoutPrivateKey = Found(en: "a file without a usable key", zh: "文件里没有可用的私钥")

    package static let keyOfAnotherCertificate = Found(en: "the key of another certificate", zh: "私钥与证书不匹配")

    package static let weakCertificate = Found(
        en: "a certificate with a weak key or signature",
        zh: "证书的密钥或签名强度不足"
    )

    package static let unsupportedCertificate = Found(
        en: "a certificate with an unsupported type of key",
        zh: "不支持这张证书的密钥类型"
    )

    // MARK: The Redis URL

    package static let unixSocket = Found(en: "a unix socket, which is not supported", zh: "不支持 unix socket")

    package static let redisCluster = Found(en: "Redis Cluster, which is not supported", zh: "不支持 Redis Cluster")

    package static let noRedisScheme = Found(en: "no redis:// at the start", zh: "开头不是 redis://")

    package static let unencodedCharacter = Found(
        en: "a character that must be percent-encoded",
        zh: "有字符没有做 URL 编码"
    )

    package static let badHostOrPort = Found(en: "a bad host or port", zh: "主机或端口有误")

    package static let tooManyHosts = Found(
        en: "too many hosts (Redis Cluster is not supported)",
        zh: "主机过多（不支持 Redis Cluster）"
    )

    package static let loginWithoutColon = Found(en: "a login without a colon", zh: "@ 前面缺少冒号")

    package static let noMasterName = Found(en: "no name of the master", zh: "缺少主节点名")

    package static let unknownRedisOption = Found(en: "an option other than ?db=", zh: "带有 ?db= 以外的参数")

    package static let badDatabase = Found(en: "a bad database", zh: "库号有误")
}
