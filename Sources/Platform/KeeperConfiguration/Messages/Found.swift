package import Localization

/// What is wrong with a setting, as the first sentence of a configuration error.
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

    package static let secondDocument = Found(en: "unexpected second document", zh: "文件里有多份文档")

    package static let oversizedDocument = Found(
        en: "the document is nested too deeply or has too many values",
        zh: "嵌套过深或内容过多"
    )

    static let dotEnvFile = Found(en: "this looks like a .env file", zh: "这看起来是 .env 文件")

    package static let invalidKey = Found(en: "invalid key", zh: "无效的键名")

    package static let alias = Found(en: "aliases are not supported", zh: "不支持别名（*）")

    package static func fullWidth(_ character: Unicode.Scalar) -> Found {
        Found(en: "unexpected full-width `\(String(character))`", zh: "用了全角的 `\(String(character))`")
    }

    package static func invisible(_ character: Unicode.Scalar) -> Found {
        Found(
            en: "unexpected full-width space or invisible character \(character.codePoint)",
            zh: "含有全角空格或不可见字符 \(character.codePoint)"
        )
    }

    // MARK: Values and keys

    package static let nothing = Found(en: "missing value", zh: "未填写")

    package static func text(_ text: QuotedText) -> Found {
        Found(en: "invalid value \(text)", zh: "不能填 \(text)")
    }

    package static func list(count: Int) -> Found {
        Found(en: "found a list of length \(count)", zh: "写成了 \(count) 项的列表")
    }

    package static let mapping = Found(en: "found a mapping", zh: "不能写成键值对")

    package static func duplicate(of keyPath: String) -> Found {
        Found(en: "conflicts with \(keyPath)", zh: "与 \(keyPath) 重复")
    }

    package static func unknownKey(_ key: QuotedText) -> Found {
        Found(en: "unknown key \(key)", zh: "未知的配置项 \(key)")
    }

    package static let repeatedKey = Found(en: "duplicate key", zh: "重复的配置项")

    package static let keyWithoutEffect = Found(en: "this key has no effect here", zh: "该配置项在这里不起作用")

    package static let bothKeyAndKeys = Found(en: "both key and keys are set", zh: "同时配置了 key 和 keys")

    package static let fileOnlyKey = Found(en: "this setting cannot be changed at run time", zh: "该项不能在线设置")

    package static let otherName = Found(en: "the name does not match the one in the path", zh: "与路径中的名称不一致")

    package static let adminForDefault = Found(
        en: "the default client cannot have the admin permission",
        zh: "客户端 default 不能有 admin 权限"
    )

    // MARK: Variables

    package static func unsetVariable(_ name: String) -> Found {
        Found(en: "variable \(name) is not set", zh: "环境变量 \(name) 未设置")
    }

    package static let unclosedVariable = Found(en: "${ has no closing }", zh: "${ 后面缺少 }")

    static let variableWithDefault = Found(
        en: "${…} takes only a name, without spaces or a default such as :-value",
        zh: "${…} 里只能写变量名，不能有空格，也不支持 :-value 这类默认值"
    )

    static let referenceForSecret = Found(en: "a secret is not read from a variable this way", zh: "密钥不能这样引用环境变量")

    // MARK: Secrets

    package static let hiddenValue = Found(en: "invalid value (not shown)", zh: "写法不对（内容已隐藏）")

    package static let unprintableSecret = Found(
        en: "the secret contains a space, or an invisible or non-ASCII character",
        zh: "密钥里有空格、不可见字符或非 ASCII 字符"
    )

    package static let quotedSecret = Found(en: "the secret is in quotes", zh: "密钥两端带引号")

    package static func secret(length: Int) -> Found {
        Found(en: "the secret has \(length) characters", zh: "密钥长度为 \(length)")
    }

    // MARK: Files and certificates

    package static func unreadableFile(reason: String) -> Found {
        Found(en: "cannot read the file (\(reason))", zh: "文件读取失败（\(reason)）")
    }

    package static let fileWithoutCertificate = Found(en: "the file contains no certificate", zh: "文件里没有证书")

    static let malformedCertificate = Found(en: "a certificate in the file is malformed", zh: "文件里的证书格式有误")

    package static let fileWithoutPrivateKey = Found(en: "the file contains no usable key", zh: "文件里没有可用的私钥")

    package static let mismatchedKey = Found(
        en: "the key does not match the certificate",
        zh: "私钥与证书不匹配"
    )

    package static let weakCertificate = Found(
        en: "the certificate has a weak key or signature",
        zh: "证书的密钥或签名强度不足"
    )

    package static let unsupportedCertificate = Found(
        en: "the certificate has an unsupported key type",
        zh: "不支持这张证书的密钥类型"
    )

    // MARK: The Redis URL

    package static let unixSocket = Found(en: "unix sockets are not supported", zh: "不支持 unix socket")

    package static let databaseInCluster = Found(en: "Redis Cluster has only database 0", zh: "Redis Cluster 只有 0 号库")

    package static let mirrorInCluster = Found(en: "not supported with Redis Cluster", zh: "Redis Cluster 不支持该配置项")

    package static let noRedisScheme = Found(en: "the URL does not start with redis://", zh: "开头不是 redis://")

    package static let unencodedCharacter = Found(
        en: "the URL contains a character that must be percent-encoded",
        zh: "有字符没有做 URL 编码"
    )

    package static let badHostOrPort = Found(en: "invalid host or port", zh: "主机或端口有误")

    package static func tooManyHosts(max: Int) -> Found {
        Found(en: "too many hosts for this scheme (at most \(max))", zh: "主机过多（这种 URL 最多 \(max) 个）")
    }

    package static let loginWithoutColon = Found(en: "missing colon before @", zh: "@ 前面缺少冒号")

    package static let noMasterName = Found(en: "missing master name", zh: "缺少主节点名")

    package static let unknownRedisOption = Found(
        en: "the URL has an option other than ?db=",
        zh: "带有 ?db= 以外的参数"
    )

    package static let badDatabase = Found(en: "invalid database number", zh: "库号有误")
}
