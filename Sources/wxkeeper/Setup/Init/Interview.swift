import Basics
import FoundationEssentials
import KeeperConfiguration

/// The prompts of `wxkeeper init`, each of which is skipped if an option answers it.
struct Interview {
    let options: InitOptions

    func askAppID() throws -> String {
        let prompt = Prompt(message: InitPhrase.appidPrompt, rule: InitPhrase.appidRule, option: "--appid")
        return try prompt.answer(given: options.appid) { $0.isName(punctuation: "_-") }
    }

    /// Only an id that starts with `ww` determines the kind, because older corporations' ids look like account ids.
    func askKind(of appid: String) throws -> App.Kind {
        if appid.looksLikeCorpID {
            if let given = options.kind, App.Kind(rawValue: given) != .wecom {
                throw CommandError(.usage, InitPhrase.corpIDNeedsWeCom)
            }
            return .wecom
        }

        let prompt = Prompt(
            message: InitPhrase.kindPrompt,
            rule: InitPhrase.kindRule,
            option: "--kind",
            defaultAnswer: App.Kind.officialAccount.rawValue
        )
        return try prompt.answer(given: options.kind, parse: App.Kind.init)
    }

    func askAppSecret() throws -> String {
        try Prompt.appSecret(from: options.secretFile)
    }

    func askAppName() throws -> String? {
        let prompt = Prompt(
            message: InitPhrase.appNamePrompt,
            rule: InitPhrase.appNameRule,
            option: "--name",
            defaultAnswer: ""
        )
        let name = try prompt.answer(given: options.name) { name in
            name.isEmpty || ValueRules.allowsAppName(name, environment: ProcessEnvironment.variables)
        }
        return name.isEmpty ? nil : name
    }

    /// Nil for a single node.
    func askRedisURL() throws -> String? {
        // An invalid option is explained in more detail when the new file is read.
        if let given = options.redis {
            return given.isEmpty ? nil : given
        }

        let prompt = Prompt(
            message: InitPhrase.redisPrompt,
            rule: InitPhrase.redisRule,
            option: "--redis",
            defaultAnswer: ""
        )
        let url = try prompt.answer(given: nil) { url in
            url.isEmpty || ValueRules.allowsRedisURL(url, environment: ProcessEnvironment.variables)
        }
        return url.isEmpty ? nil : url
    }

    func askAddress() throws -> HostPort {
        let prompt = Prompt(
            message: InitPhrase.listenPrompt,
            rule: InitPhrase.listenRule,
            option: "--listen",
            defaultAnswer: NodeSettings.defaultListen.description
        )
        return try prompt.answer(
            given: options.listen,
            parse: { text in
                guard let address = HostPort(text), address.isConcrete else { return nil }
                return address
            }
        )
    }

    func askNodeName(taken: String? = nil) throws -> String {
        let prompt = Prompt(
            message: InitPhrase.nodeNamePrompt,
            rule: InitPhrase.nodeNameRule,
            option: "--id",
            defaultAnswer: ProcessInfo.processInfo.hostName
        )
        return try prompt.answer(given: options.id) { $0.isName() && $0 != taken }
    }
}
