import Basics
import KeeperCore

extension App {
    static let limit = 20_000

    /// Reads `apps`; the variables apply to the app that `WXKEEPER_APPID` names or adds, or else to the only app.
    static func list(_ list: Value, hasRedis: Bool) -> [App] {
        var sections = list.list(limit: limit)
        let appid = list.variable("WXKEEPER_APPID")
        let settings = ["WXKEEPER_APPSECRET", "WXKEEPER_API"].map(list.variable)
        var overridden = sections.count == 1 ? 0 : nil
        if appid.isGiven { overridden = sections.firstIndex { $0["appid"].name(punctuation: "_-") == appid.written } }
        if overridden == nil, appid.isGiven || settings.contains(where: \.isGiven) || list.reader.file == nil {
            overridden = sections.count
            sections.append(list.item(sections.count, nil))
        }
        if sections.isEmpty, !list.isGiven { list.reject(allowed: ("a list of apps", "应用列表")) }
        return sections.enumerated().map { App($1, takesVariables: $0 == overridden, hasRedis: hasRedis) }
    }

    private init(_ section: Value, takesVariables: Bool, hasRedis: Bool) {
        let appid = section["appid", or: takesVariables ? "WXKEEPER_APPID" : nil].required
        let secret = section["secret", or: takesVariables ? "WXKEEPER_APPSECRET" : nil].required
        let api = section["api", or: takesVariables ? "WXKEEPER_API" : nil]
        self.init(id: AppID(appid.name(punctuation: "_-") ?? ""), secret: secret.secret() ?? Secret(""))
        appid.requireUnique(id.rawValue, among: "apps")
        name = section["name"].displayName() ?? name
        if section["kind"].word(of: ["official-account", "mini-program", "wecom"]) == "wecom" {
            line = .wecom
            corporation = section["corpid"].required.name(punctuation: "_-")
            api.forbid(without: "kind: official-account | mini-program")
        } else {
            line = api.word(of: ["stable", "classic"]) == "classic" ? .classic : .stable
            section["corpid"].forbid(without: "kind: wecom")
            if id.rawValue.looksLikeCorpID {
                appid.warn(
                    "this looks like a WeCom corpid; such an app needs kind: wecom and corpid in the configuration file",
                    "这看起来是企业微信的 corpid；企业微信应用要在配置文件里填写 kind: wecom 和 corpid"
                )
            }
        }
        baseURL = WeChatSettings.url(section["base-url"])
        let offered: [TicketType] = line == .wecom ? [.jsapi, .agent] : [.jsapi, .card]
        tickets = offered.filter(section["tickets"].list().compactMap { $0.choice(of: offered) }.contains)
        jsDomains = section["js-domains"].list(mayBeEmpty: false).compactMap { item in
            item.read(
                (
                    "a host without https:// or a path, such as shop.example.com",
                    "不带 https:// 和路径的域名，例如 shop.example.com"
                )
            ) {
                HostPort($0, defaultPort: 443) == nil ? nil : $0.lowercased()
            }
        }
        takesSecretAsKey = section["drop-in"].word(of: ["appsecret"]) != nil
        for item in section["publish"].list(limit: 16) {
            let keys = item.isMapping || line == .wecom ? Self.customMirror(item) : knownMirror(item)
            for key in keys { item.requireUnique(key.name, among: "mirrors") }
            if !hasRedis { item.forbid(without: "cluster.redis") }
            mirrors += keys
        }
    }

    /// The keys under which other people's programs look for the token.
    private func knownMirror(_ value: Value) -> [MirrorKey] {
        let forms: [String: [MirrorKey]] = [
            "seed": [MirrorKey("WCH_access_token", .token), MirrorKey("WCH_expires_in", .end(lessSeconds: 120))],
            "wxjava-mp": [MirrorKey("wx:access_token:\(id)", .token)],
            "wxjava-ma": [MirrorKey("wa:access_token:\(id)", .token)],
            "silenceper": [MirrorKey("gowechat_officialaccount__access_token_\(id)", .token)],
            "wechatpy": [
                MirrorKey("wechatpy:\(id)_access_token", .quotedToken),
                MirrorKey("wechatpy:\(id)_access_token_expires_at", .end(lessSeconds: 0)),
            ],
        ]
        return value.word(of: forms.keys.sorted()).flatMap { forms[$0] } ?? []
    }

    private static func customMirror(_ section: Value) -> [MirrorKey] {
        guard section.isMapping else {
            section.reject(
                allowed: ("for WeCom only { key: …, expires-key: … }", "{ key: …, expires-key: … }（企业微信只支持这种写法）")
            )
            return []
        }
        func key(_ value: Value, _ content: MirrorKey.Content) -> MirrorKey? {
            value.read(
                ("up to 256 printable ASCII characters, outside wxkeeper:*", "最多 256 个可见的 ASCII 字符，不能以 wxkeeper: 开头")
            ) {
                let isValid = (1...256).contains($0.utf8.count) && $0.utf8.allSatisfy(\.isVisible)
                return isValid && !$0.hasPrefix("wxkeeper:") ? MirrorKey($0, content) : nil
            }
        }
        return [key(section["key"].required, .token), key(section["expires-key"], .end(lessSeconds: 0))].compactMap(
            \.self
        )
    }
}

extension String {
    /// Whether this begins as WeCom's ids do; older corporations have `wx…`, which cannot be told from an appid.
    package var looksLikeCorpID: Bool { lowercased().utf8.starts(with: "ww".utf8) }
}

extension Value {
    fileprivate func displayName() -> String? {
        read(("up to 64 printable characters", "最多 64 个可见字符")) { text in
            let hidden: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
            let isPrintable = !text.unicodeScalars.contains { hidden.contains($0.properties.generalCategory) }
            return isPrintable && (1...64).contains(text.unicodeScalars.count) ? text : nil
        }
    }
}
