import Basics
import FoundationEssentials
import KeeperCore
import RedisClient

/// A mirror key, with the value and TTL that it should have in Redis.
struct MirrorEntry {
    let key: String
    let value: String
    let ttlMilliseconds: Int64

    var setCommand: RedisCommand {
        ["SET", key, value, "PX", "\(ttlMilliseconds)"]
    }

    /// Returns a mirror's entries, or an empty array if its token is missing or has expired.
    static func all(of mirror: TokenMirror) -> [MirrorEntry] {
        let ttl = mirror.timeLeft.milliseconds
        guard let token = mirror.token, ttl > 0 else { return [] }
        let unixExpiry = Int(Date.now.timeIntervalSince1970 + mirror.timeLeft.inSeconds)

        return mirror.keys.map { key in
            let value =
                switch key.content {
                case .token: token.secret
                case .quotedToken: JSON.quoted(token.secret)
                case .end(let marginSeconds): "\(unixExpiry - marginSeconds)"
                }
            return MirrorEntry(key: key.name, value: value, ttlMilliseconds: ttl)
        }
    }
}
