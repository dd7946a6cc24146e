import Basics
import KeeperCore
import KeeperMessages

extension Client {
    private static let maxCount = 10_000
    private static let defaultRights: Set<Right> = [.read, .refresh]

    /// Reads `clients`; `WXKEEPER_CLIENT_KEY` replaces the keys of the client `default`, or else adds that client.
    static func all(in list: Value, knownApps: Set<AppID>) -> [Client] {
        let defaultKey = list.variable("WXKEEPER_CLIENT_KEY")
        var clients = list.list(maxCount: maxCount).map { Client($0, knownApps: knownApps, defaultKey: defaultKey) }

        let hasDefaultClient = clients.contains { $0.id == defaultID }
        if !hasDefaultClient, let key = defaultKey.secret() {
            let client = Client(defaultKey: key)
            defaultKey.requireUnique(client.keys[0].digest.hex, among: .clientKeys)
            clients.append(client)
        }
        return clients
    }

    private init(_ section: Value, knownApps: Set<AppID>, defaultKey: Value) {
        id = section.key("id").required.name() ?? ""
        section.key("id").requireUnique(id, among: .clients)

        let takesDefaultKey = id == Self.defaultID && defaultKey.isGiven
        keys = Self.keyValues(in: section, replacedBy: takesDefaultKey ? defaultKey : nil).compactMap(Self.key)
        apps = Self.apps(section.key("apps"), known: knownApps)
        rights = Self.rights(section.key("can"))

        calls = section.key("calls").list(mayBeEmpty: false).compactMap(Self.pathPrefix)
        if !rights.contains(.call) {
            section.key("calls").forbid(without: "can: [call]")
        }

        networks = section.key("from").networks(mayBeEmpty: false)

        limits.reads = section.key("limits").key("reads").notBlank.rate()
        limits.reports = section.key("limits").key("reports").notBlank.rate() ?? limits.reports
        limits.calls = section.key("limits").key("calls").notBlank.rate()
    }

    /// Where the client's keys are written: in the variable, in `keys` or in `key`.
    private static func keyValues(in section: Value, replacedBy variable: Value?) -> [Value] {
        let single = section.key("key")
        let list = section.key("keys")
        if single.isGiven && list.isGiven {
            list.reject(found: .bothKeyAndKeys, allowed: .keyOrKeys)
        }

        if let variable { return [variable] }
        return list.isGiven ? list.list(maxCount: 2, mayBeEmpty: false) : [single]
    }

    private static func key(_ value: Value) -> Key? {
        let expiry = value.isMapping ? value.key("until").notBlank.endOfDay() : nil
        guard let digest = value.required.keyDigest() else { return nil }

        value.requireUnique(digest.hex, among: .clientKeys)
        return Key(digest: digest, expiry: expiry)
    }

    /// Reads a list of appids, or the word `all`, for which it returns nil.
    private static func apps(_ value: Value, known: Set<AppID>) -> Set<AppID>? {
        guard value.isList else {
            _ = value.required.text(.appidsOrAll) { $0 == "all" }
            return nil
        }
        let appids = value.list(maxCount: App.maxCount).compactMap { item in
            // Swift takes some non-ASCII characters as equal to ASCII ones, such as the Kelvin sign and K.
            item.text(.listedAppid) { $0.isName() && known.contains(AppID($0)) }
        }
        return Set(appids.map { AppID($0) })
    }

    private static func rights(_ value: Value) -> Set<Right> {
        let items = value.list(mayBeEmpty: false)
        if items.isEmpty { return defaultRights }
        return Set(items.compactMap { $0.choice(of: Right.allCases) })
    }

    private static func pathPrefix(_ value: Value) -> String? {
        value.text(.pathPrefix) { $0.hasPrefix("/") && $0.isName(punctuation: "/._-", limit: 256) }
    }
}
