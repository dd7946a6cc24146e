/// Everything that the core does differently for classic tokens, stable tokens, WeCom tokens and tickets.
struct TokenPolicy {
    /// When to ask WeChat for the next credential; `Schedule.dueTime` has the figures.
    enum Renewal {
        /// WeChat issues a new one whenever it is asked, so we renew early and leave time for failures.
        case atHalfLife
        /// WeChat returns the same one until its last five minutes at least.
        case inLastMinutes
        /// We rely on it only for a short while after WeChat last returned it.
        case beforeTrustEnds
    }

    /// How the routine check finds out whether a credential still works.
    enum WatchMethod {
        /// A harmless call with the token.
        case probe
        /// Fetching again, which also shows a replacement before our token dies.
        case fetch
        /// WeCom throttles fetches, so they are only the fallback for when probes fail.
        case probeOrElseFetch
        /// No harmless call takes a ticket.
        case unwatched
    }

    /// Whether every fetch issues a new token and retires the previous one.
    ///
    /// Such a fetch needs an announcement in the store, so only the leader makes it and nobody can during an outage.
    /// It also costs scarce quota, so repairs are rationed.
    var fetchRotates = false
    var renewal: Renewal
    var watchMethod: WatchMethod
    /// Whether `expires_in` is the time that is really left; for a ticket of any age, WeChat says 7200 s.
    var statesTrueLife = true
    /// Whether a new token can be had only once the old one has ended.
    var hasGapAtExpiry = false
    /// Whether an address that is refused for all other calls, probes included, may still fetch tokens.
    var anyAddressMayFetch = false
}

extension TokenType {
    var policy: TokenPolicy {
        switch self {
        case .classic:
            TokenPolicy(fetchRotates: true, renewal: .atHalfLife, watchMethod: .probe)
        case .stable:
            TokenPolicy(renewal: .inLastMinutes, watchMethod: .fetch)
        case .wecom:
            TokenPolicy(
                renewal: .inLastMinutes,
                watchMethod: .probeOrElseFetch,
                hasGapAtExpiry: true,
                anyAddressMayFetch: true
            )
        case .ticket:
            TokenPolicy(renewal: .beforeTrustEnds, watchMethod: .unwatched, statesTrueLife: false)
        }
    }
}
