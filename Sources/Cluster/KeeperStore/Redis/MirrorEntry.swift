import Basics
import FoundationEssentials
import KeeperCore
import RedisClient

/// A mirror key, with the value and TTL that it should have in Redis.
struct MirrorEntry {
    let app: AppID
    let key: String
    let value: String
    let ttlMilliseconds: Int64

    /// The key's field in the hash `mirrors`, which records what we wrote and for which app.
    var receipt: String { "\(Crypto.sha1(value.utf8).hex) \(app)" }

    var setCommand: RedisCommand {
        ["SET", key, value, "PX", "\(ttlMilliseconds)"]
    }

    /// Returns a mirror's entries, or an empty array if its token is missing or has expired.
    static func all(of mirror: TokenMirror) -> [MirrorEntry] {
        let ttl = mirror.timeLeft.milliseconds
        guard let token = mirror.token, ttl > 0 else { return [] }
        let unixExpiry = Int(Date.now.timeIntervalSince1970 + mirror.expiresIn.inSeconds)

        return mirror.keys.map { key in
            let value =
                switch key.content {
                case .token: token.secret
                case .quotedToken: JSON.quoted(token.secret)
                case .end(let marginSeconds): "\(unixExpiry - marginSeconds)"
                }
            return MirrorEntry(app: mirror.app, key: key.name, value: value, ttlMilliseconds: ttl)
        }
    }
}
