package import Basics
import FoundationEssentials
package import KeeperCore

/// A program or an operator with a key, and what it may do.
package struct Client: Sendable, Equatable {
    package enum Right: String, Sendable, CaseIterable {
        case read, refresh, login, call, observe, operate
    }

    /// A key, of which only the digest is kept.
    package struct Key: Sendable, Equatable {
        /// SHA-256 of the key's bytes.
        package var digest: [UInt8]
        /// The Unix second from which the key is refused.
        package var expiry: Int?
    }

    package var id: String
    /// One, or two while a key is being changed.
    package var keys: [Key]
    /// Nil means every app.
    package var apps: Set<AppID>?
    package var rights: Set<Right>
    /// The path prefixes that it may call through the gateway; empty means all.
    package var calls: [String] = []
    /// Where it may connect from; empty means anywhere.
    package var networks: [Network] = []
    package var limits = Limits()

    package func can(_ right: Right) -> Bool { rights.contains(right) }
    package func mayUse(_ app: AppID) -> Bool { apps?.contains(app) ?? true }

    /// Compares bytes; the caller has already refused dot segments and percent-encoding.
    package func mayCall(path: String) -> Bool {
        can(.call) && (calls.isEmpty || calls.contains { path.utf8.starts(with: $0.utf8) })
    }

    /// An unknown address passes only if the client has no `from`.
    package func mayConnect(from address: IPAddress?) -> Bool {
        networks.isEmpty || networks.contains { address.map($0.contains) ?? false }
    }

    /// The client of `WXKEEPER_CLIENT_KEY`; it cannot `call`, so that the drop-in paths give it real tokens.
    package init(defaultKey key: Secret) {
        id = "default"
        keys = [Key(digest: Crypto.sha256(key.reveal().utf8))]
        rights = [.read, .refresh, .login, .observe, .operate]
    }

    private init(_ section: Value, apps known: Set<AppID>, defaultKey: Value) {
        id = section["id"].required.name() ?? ""
        section["id"].requireUnique(id, among: "clients")
        keys = Self.keys(in: section, replacedBy: id == "default" && defaultKey.isGiven ? defaultKey : nil)
        apps = Self.apps(section["apps"], known: known)
        let can = section["can"].list(mayBeEmpty: false)
        rights = can.isEmpty ? [.read, .refresh] : Set(can.compactMap { $0.choice(of: Right.allCases) })
        calls = section["calls"].list(mayBeEmpty: false).compactMap { item in
            item.read(("a path prefix without *, such as /cgi-bin/message/", "不带 * 的路径前缀，例如 /cgi-bin/message/")) {
                $0.hasPrefix("/") && $0.isName(punctuation: "/._-", limit: 256) ? $0 : nil
            }
        }
        if !rights.contains(.call) { section["calls"].forbid(without: "can: [call]") }
        networks = section["from"].networks(mayBeEmpty: false)
        limits = Limits(section["limits"])
    }

    /// Reads `clients`; `WXKEEPER_CLIENT_KEY` adds the client `default` or replaces its keys.
    static func list(_ list: Value, apps: Set<AppID>) -> [Client] {
        let variable = list.variable("WXKEEPER_CLIENT_KEY")
        let clients = list.list(limit: 10_000).map { Client($0, apps: apps, defaultKey: variable) }
        guard !clients.contains(where: { $0.id == "default" }), let key = variable.secret() else { return clients }
        let client = Client(defaultKey: key)
        variable.requireUnique(client.keys[0].digest.hex, among: "keys")
        return clients + [client]
    }

    private static func keys(in section: Value, replacedBy variable: Value?) -> [Key] {
        let (one, several) = (section["key"], section["keys"])
        if one.isGiven, several.isGiven {
            several.reject(found: ("both", "两个都写了"), allowed: ("key or keys", "key 或 keys"))
        }
        let values = variable.map { [$0] } ?? (several.isGiven ? several.list(limit: 2, mayBeEmpty: false) : [one])
        return values.compactMap { value in
            let expiry = value.isMapping ? value["until"].notBlank.endOfDay() : nil
            guard let digest = value.required.keyDigest() else { return nil }
            value.requireUnique(digest.hex, among: "keys")
            return Key(digest: digest, expiry: expiry)
        }
    }

    private static func apps(_ value: Value, known: Set<AppID>) -> Set<AppID>? {
        guard case .list = value.yaml?.content else {
            _ = value.required.read(("a list of appids, or all", "appid 列表或 all")) { $0 == "all" ? $0 : nil }
            return nil
        }
        let apps = value.list(limit: App.limit).compactMap { item in
            item.read(("an appid that is listed under apps", "apps 里已有的 appid")) {
                $0.isName() && known.contains(AppID($0)) ? AppID($0) : nil
            }
        }
        return Set(apps)
    }
}

/// How many requests a client may send to one node per second; nil means no limit.
package struct Limits: Sendable, Equatable {
    /// Requests that return a token, a ticket or a signature.
    package var reads: Int?
    /// Reports of a refused token.
    package var reports = 20
    /// Calls through the gateway.
    package var calls: Int?
}

extension Limits {
    fileprivate init(_ section: Value) {
        reads = section["reads"].rate()
        reports = section["reports"].rate() ?? reports
        calls = section["calls"].rate()
    }
}

extension Value {
    fileprivate func rate() -> Int? {
        notBlank.read(("1/s to 1000000/s", "1/s 到 1000000/s")) { text in
            guard text.hasSuffix("/s"), let count = Int(text.dropLast(2)) else { return nil }
            return (1...1_000_000).contains(count) ? count : nil
        }
    }

    /// The Unix second at which a day ends in UTC.
    fileprivate func endOfDay() -> Int? {
        read(("a date, such as 2027-01-31", "日期，例如 2027-01-31")) { text in
            guard let start = Date(rfc3339: text + "T00:00:00Z"), start.rfc3339(utcOffset: 0).hasPrefix(text + "T")
            else { return nil }
            return Int(start.timeIntervalSince1970) + 86_400
        }
    }
}
