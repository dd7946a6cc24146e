import Basics
import FoundationEssentials
import KeeperCore

/// One key of a mirror as it should stand in Redis.
struct MirrorEntry {
    let key: String
    let value: String
    /// In milliseconds.
    let ttl: Int64

    var write: RedisCommand { ["SET", key, value, "PX", "\(ttl)"] }

    /// The keys of a mirror; none unless it has a token that has not expired.
    static func all(of mirror: TokenMirror) -> [MirrorEntry] {
        let ttl = mirror.left.milliseconds
        guard let token = mirror.token, ttl > 0 else { return [] }
        return mirror.keys.map { key in
            let value =
                switch key.content {
                case .token: token.secret
                case .quotedToken: JSON.quoted(token.secret)
                case .end(let margin): "\(Int(Date.now.timeIntervalSince1970 + mirror.left.inSeconds) - margin)"
                }
            return MirrorEntry(key: key.name, value: value, ttl: ttl)
        }
    }
}
