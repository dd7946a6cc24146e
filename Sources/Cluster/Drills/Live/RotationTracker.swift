import Basics
import KeeperCore
import Localization

/// Finds the tokens that are replaced during a drill, and tells planned renewals from unplanned rotations.
///
/// It compares status responses, because the history is unavailable or lost in the very faults that a drill is for.
struct RotationTracker {
    struct Rotation {
        let app: String
        let reason: Localized
    }

    private struct SeenTokens {
        var fingerprints: Set<String>
        var newestVersion: UInt64
        var newestExpiry: Duration
    }

    /// How far a node's view of a token may be behind the leader's.
    private static let lag = Duration.seconds(2)

    private var tokensByApp: [String: SeenTokens] = [:]
    private var rotationsInStatus: [Rotation] = []

    /// Returns a note if this token replaces the app's previous one.
    mutating func observe(_ token: ClusterStatus.Credential, at time: Duration) -> Localized? {
        guard let fingerprint = token.fingerprint else { return nil }
        let app = token.appid
        let expiry = time + .seconds(token.secondsLeft ?? 0)
        var updated = SeenTokens(fingerprints: [fingerprint], newestVersion: token.version, newestExpiry: expiry)
        guard let known = tokensByApp[app] else {
            tokensByApp[app] = updated
            return nil
        }

        // A token that was fetched without Redis has version 0.
        let isOlder = token.version != 0 && token.version < known.newestVersion
        guard !isOlder, !known.fingerprints.contains(fingerprint) else { return nil }
        updated.fingerprints.formUnion(known.fingerprints)
        tokensByApp[app] = updated

        // WeCom issues a new token only after the old one has expired, so its renewals can have other causes.
        let hasExpired = known.newestExpiry <= time + Self.lag
        let cause = token.cause.flatMap(FetchCause.init(rawValue:))
        if cause == .due || hasExpired {
            return Localized(en: "the token of \(app) was renewed as planned", zh: "\(app) 的 token 按计划换新")
        }
        rotationsInStatus.append(Rotation(app: app, reason: Self.reason(for: cause)))
        return Localized(en: "the token of \(app) was replaced early", zh: "\(app) 的 token 被提前刷新")
    }

    /// Returns the unplanned rotations, including those that only the reads reveal.
    ///
    /// The status can miss a token if it fails, or always comes from a node that is cut off.
    func unplannedRotations(given reads: [TokenRead]) -> [Rotation] {
        var rotations = rotationsInStatus
        // At first, a lagging node may still serve a token that was replaced before the drill.
        let laterReads = reads.filter { $0.start >= Self.lag }
        for readsOfApp in laterReads.grouped(by: \.app) {
            let app = readsOfApp[0].app
            let tokensInReads = Set(readsOfApp.compactMap(\.tokenHash)).count
            let tokensInStatus = tokensByApp[app]?.fingerprints.count ?? 1
            let unexplained = Rotation(app: app, reason: Self.reason(for: nil))
            rotations += repeatElement(unexplained, count: max(0, tokensInReads - tokensInStatus))
        }
        return rotations
    }

    private static func reason(for cause: FetchCause?) -> Localized {
        switch cause {
        case .forced:
            Localized(en: "an operator forced a refresh", zh: "有人执行了强制刷新")
        case .doubt:
            Localized(en: "a call to WeChat had an unknown outcome", zh: "有一次调用微信的结果不明")
        case .diedEarly, .invalid:
            Localized(en: "WeChat no longer accepted the old token", zh: "旧 token 在微信侧已失效")
        case .missing:
            Localized(en: "the cluster had lost the old token", zh: "集群丢失了旧 token")
        case .due, .watch, .reconcile, nil:
            Localized(en: "the cause is unknown", zh: "原因不明")
        }
    }
}
