import Basics
import KeeperCore
import RedisClient

/// Whether apps can use `publish`.
enum MirrorSupport {
    case supported
    case noRedis
    /// Mirrors would be in other slots than the one whose master we follow.
    case redisCluster

    init(_ cluster: ClusterSettings?) {
        switch cluster?.redis {
        case nil: self = .noRedis
        case .cluster: self = .redisCluster
        case .address, .sentinel: self = .supported
        }
    }
}

extension MirrorKey {
    private static let maxMirrorsPerApp = 16
    private static let maxNameLength = 256

    /// Programs whose Redis keys we know, so that a mirror for them can be configured by name.
    private enum Preset: String, CaseIterable {
        case wch
        case silenceper
        case wechatpy
        case wxJavaMiniProgram = "wxjava-ma"
        case wxJavaOfficialAccount = "wxjava-mp"

        /// Returns the Redis keys in which the program looks for an app's token.
        func keys(of app: AppID) -> [MirrorKey] {
            switch self {
            case .wch:
                [MirrorKey("WCH_access_token", .token), MirrorKey("WCH_expires_in", .end(marginSeconds: 120))]
            case .silenceper:
                [MirrorKey("gowechat_officialaccount__access_token_\(app)", .token)]
            case .wechatpy:
                [
                    MirrorKey("wechatpy:\(app)_access_token", .quotedToken),
                    MirrorKey("wechatpy:\(app)_access_token_expires_at", .end(marginSeconds: 0)),
                ]
            case .wxJavaMiniProgram:
                [MirrorKey("wa:access_token:\(app)", .token)]
            case .wxJavaOfficialAccount:
                [MirrorKey("wx:access_token:\(app)", .token)]
            }
        }
    }

    /// Returns an app's `publish` setting, or nil if it has no mirrors.
    static func settings(of app: App) -> JSONValue? {
        // Each mirror is a key for the token, optionally followed by a key for its expiry.
        var mirrors: [[MirrorKey]] = []
        for key in app.mirrors {
            if case .end = key.content, let last = mirrors.indices.last {
                mirrors[last].append(key)
            } else {
                mirrors.append([key])
            }
        }
        return mirrors.isEmpty ? nil : .list(mirrors.map { settings(ofMirror: $0, of: app.id) })
    }

    private static func settings(ofMirror keys: [MirrorKey], of app: AppID) -> JSONValue {
        if let preset = Preset.allCases.first(where: { $0.keys(of: app) == keys }) {
            return .text(preset.rawValue)
        }
        let names = keys.map { JSONValue.text($0.name) }
        return .mapping(Dictionary(uniqueKeysWithValues: zip(["key", "expires-key"], names)))
    }

    /// Reads an app's `publish`.
    static func all(in list: ConfigNode, of app: AppID, isWeCom: Bool, support: MirrorSupport) -> [MirrorKey] {
        var allKeys: [MirrorKey] = []
        for mirror in list.list(maxCount: maxMirrorsPerApp) {
            let keys = keys(in: mirror, of: app, isWeCom: isWeCom)
            for key in keys {
                mirror.requireUnique(key.name, among: .mirrorKeys)
            }
            switch support {
            case .supported: break
            case .noRedis: mirror.forbid(requiring: "cluster.redis")
            case .redisCluster: mirror.reject(found: .mirrorInCluster, allowed: .noMirrors)
            }
            allKeys += keys
        }
        return allKeys
    }

    /// Reads one mirror: the name of a preset, or `{ key: …, expires-key: … }`.
    private static func keys(in mirror: ConfigNode, of app: AppID, isWeCom: Bool) -> [MirrorKey] {
        if mirror.isMapping {
            // Custom keys are allowed only in the file. Otherwise an admin could overwrite any key in a shared Redis.
            guard mirror.onlyInFile.hasValue else { return [] }
            let token = key(mirror.key("key").required, holding: .token)
            let expiry = key(mirror.key("expires-key"), holding: .end(marginSeconds: 0))
            return [token, expiry].compactMap(\.self)
        }
        if isWeCom {
            mirror.reject(allowed: .wecomMirror)
            return []
        }
        return mirror.choice(of: Preset.allCases)?.keys(of: app) ?? []
    }

    private static func key(_ value: ConfigNode, holding content: Content) -> MirrorKey? {
        guard let name = value.text(.mirrorKey(maxLength: maxNameLength), where: isAllowedName) else { return nil }
        return MirrorKey(name, content)
    }

    private static func isAllowedName(_ name: String) -> Bool {
        let isPrintable = (1...maxNameLength).contains(name.utf8.count) && name.utf8.allSatisfy(\.isVisible)
        // A mirror must not overwrite the cluster's own keys.
        return isPrintable && !name.hasPrefix("wxkeeper:")
    }
}
