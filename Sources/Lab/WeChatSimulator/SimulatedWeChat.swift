import Basics
package import KeeperCore

/// An app as the simulated WeChat knows it.
package struct SimulatedApp: Sendable {
    /// The appid; for WeCom, any name.
    package var id: String
    /// The AppSecret; WeCom tells the apps of a corporation apart by it.
    package var secret: String
    /// The corpid of a WeCom app.
    package var corporation: String?
    /// The addresses and networks (`10.0.0.0/8`) that may call; empty admits everybody.
    package var allowList: [String]
    /// Whether `allowList` applies to logins too; WeChat's pages and its users disagree.
    package var allowListGuardsLogin = false
    /// The number of characters in a token, at least 16.
    package var tokenLength: Int
    /// The daily quotas, and the quota per minute of each token endpoint.
    package var classicPerDay = 2000, stablePerDay = 500_000, forcedPerDay = 20, perMinute = 10_000

    /// Describes an app with the quotas of a new official account.
    package init(
        id: String,
        secret: String,
        corporation: String? = nil,
        allowList: [String] = [],
        tokenLength: Int = 136
    ) {
        (self.id, self.secret, self.corporation) = (id, secret, corporation)
        (self.allowList, self.tokenLength) = (allowList, tokenLength)
    }

    var tokenLines: [CredentialLine] { corporation == nil ? [.classic, .stable] : [.wecom] }
    var ticketTypes: [TicketType] { corporation == nil ? [.jsapi, .card] : [.jsapi, .agent] }

    func admits(_ address: String) -> Bool {
        guard !allowList.isEmpty, let address = IPAddress(address) else { return allowList.isEmpty }
        return allowList.contains { Network($0)?.contains(address) == true }
    }
}

/// A WeChat and WeCom that keep their documented promises, and break them on demand.
///
/// It reads no clock and touches no socket; `SimulatorServer` does that. A call takes three steps, so that a fault can
/// put time between them: `arrive`, `process` and `finish`. Where WeChat promises nothing it assumes the worst: a token
/// dies as soon as there are two newer ones. Third-party platforms are not simulated.
package struct SimulatedWeChat: Sendable {
    /// How long a token or ticket lives; 7200 s at WeChat.
    let lifetime: Duration
    /// How long a replaced token or ticket stays usable; 300 s at WeChat.
    let overlap: Duration
    /// The Unix time of `Instant.origin`.
    let startTime: Duration
    var random: SplitMix64
    var log = CallLog()
    var faults = FaultList()
    var users = Users()
    var messages: [String: Int] = [:]
    private(set) var apps: [String: SimulatedApp] = [:]
    /// WeCom's apps, by corpid and secret.
    private(set) var corporations: [String: [String: String]] = [:]
    /// The last 32 credentials of each series, oldest first.
    private var issued: [Series: [Issued]] = [:]
    private var seriesByValue: [String: Series] = [:]
    private var usage: [String: [Quota: (window: Int64, calls: Int)]] = [:]

    /// Starts without apps; the same seed gives the same tokens.
    init(lifetime: Duration, overlap: Duration, seed: UInt64, startTime: Duration = .zero) {
        (self.lifetime, self.overlap, self.startTime) = (lifetime, overlap, startTime)
        random = SplitMix64(seed: seed)
    }

    /// The end of a stable token's life, in which callers get a new one.
    var renewalWindow: Duration { min(overlap, lifetime / 4) }
    /// The least time between two forced refreshes.
    var forceSpacing: Duration { min(.seconds(30), overlap / 10) }

    /// Adds an app, or changes its settings and keeps its tokens.
    mutating func put(_ app: SimulatedApp) {
        if let old = apps.updateValue(app, forKey: app.id), let corporation = old.corporation {
            corporations[corporation]?[old.secret] = nil
        }
        if let corporation = app.corporation { corporations[corporation, default: [:]][app.secret] = app.id }
    }

    // MARK: Tokens and tickets

    /// Credentials that replace each other.
    private struct Series: Hashable {
        let owner: String
        let line: CredentialLine

        init(_ app: SimulatedApp, _ line: CredentialLine) {
            // All apps of a corporation share one jsapi ticket.
            (owner, self.line) = (line == .ticket(.jsapi) ? app.corporation ?? app.id : app.id, line)
        }
    }

    struct Issued {
        let value: String
        /// Its position in the series, from 1.
        let number: Int
        let expiresAt: Instant
        let wasForced: Bool
        var usableUntil: Instant
        var isRevoked = false

        func lifeLeft(at now: Instant) -> Duration { isRevoked ? .zero : (expiresAt - now).atLeastZero }
    }

    /// The state of a token or ticket at one moment.
    package struct Standing: Sendable {
        /// Its app, or the corporation of a WeCom jsapi ticket.
        package let owner: String
        /// The endpoint that issued it.
        package let line: CredentialLine
        /// How much longer it is accepted; zero once it is dead.
        package let remaining: Duration
        /// What is left of the `expires_in` it was issued with.
        package let promised: Duration
        /// How many newer ones there are.
        package let newer: Int
        /// Whether it was revoked.
        package let isRevoked: Bool
    }

    func newest(of app: SimulatedApp, on line: CredentialLine) -> Issued? { issued[Series(app, line)]?.last }

    func standing(of value: String, at now: Instant) -> Standing? {
        guard let series = seriesByValue[value], let all = issued[series],
            let index = all.lastIndex(where: { $0.value == value })
        else { return nil }
        let (found, newer) = (all[index], all.count - 1 - index)
        return Standing(
            owner: series.owner,
            line: series.line,
            remaining: found.isRevoked || newer > 1 ? .zero : (found.usableUntil - now).atLeastZero,
            promised: (found.expiresAt - now).atLeastZero,
            newer: newer,
            isRevoked: found.isRevoked
        )
    }

    /// Issues a credential and starts the overlap of the previous one; WeCom's tokens have none.
    mutating func issue(for app: SimulatedApp, on line: CredentialLine, forced: Bool = false, at now: Instant) -> Issued
    {
        let series = Series(app, line)
        var all = issued.removeValue(forKey: series) ?? []
        if line != .wecom, let previous = all.last, previous.expiresAt > now {
            all[all.count - 1].usableUntil = now + overlap
        }
        let new = Issued(
            value: randomText(length: line.isTicket ? 86 : app.tokenLength),
            number: (all.last?.number ?? 0) + 1,
            expiresAt: now + lifetime,
            wasForced: forced,
            usableUntil: now + lifetime + (line.isTicket ? overlap : .zero)
        )
        if all.count == 32 { seriesByValue[all.removeFirst().value] = nil }
        issued[series] = all + [new]
        seriesByValue[new.value] = series
        return new
    }

    /// Kills the newest token of each line, and returns those tokens.
    mutating func revoke(_ app: SimulatedApp, on lines: [CredentialLine]) -> [String] {
        lines.compactMap { line in
            guard let last = issued[Series(app, line)]?.indices.last else { return nil }
            issued[Series(app, line)]?[last].isRevoked = true
            return newest(of: app, on: line)?.value
        }
    }

    mutating func randomText(length: Int) -> String {
        var text = ""
        while text.utf8.count < length { text += String(random.next(), radix: 16) }
        return String(decoding: text.utf8.prefix(length), as: UTF8.self)
    }

    // MARK: Quotas

    /// Days and minutes are counted from the simulator's start.
    enum Quota: Hashable {
        case classic, stable, forced
        case minute(CredentialLine)

        func window(at now: Instant) -> Int64 {
            if case .minute = self { now.sinceOrigin.wholeSeconds / 60 } else { now.sinceOrigin.wholeSeconds / 86_400 }
        }
    }

    func used(_ quota: Quota, by app: SimulatedApp, at now: Instant) -> Int {
        guard let used = usage[app.id]?[quota], used.window == quota.window(at: now) else { return 0 }
        return used.calls
    }

    mutating func spend(_ quota: Quota, of app: SimulatedApp, at now: Instant) throws(Refusal) {
        let (limit, refusal): (Int, Refusal) =
            switch quota {
            case .classic: (app.classicPerDay, .dailyQuota)
            case .stable: (app.stablePerDay, .dailyQuota)
            case .forced: (app.forcedPerDay, .dailyQuota)
            case .minute: (app.perMinute, .minuteQuota)
            }
        let calls = used(quota, by: app, at: now)
        guard calls < limit else { throw refusal }
        usage[app.id, default: [:]][quota] = (quota.window(at: now), calls + 1)
    }
}
