import Basics

/// Every time and limit that the core uses: four are configured, the rest follow or are fixed.
///
/// Figures in comments are for the defaults and tokens that live two hours. Most shrink with `overlap` or the token's
/// life, so that a demo with two-minute tokens behaves like production.
package struct Schedule: Equatable, Sendable {
    /// The range of `lease.ttl`.
    package static let allowedTTL = Duration.seconds(2)...Duration.seconds(300)
    /// The range of `wechat.timeout`.
    package static let allowedCallTimeout = Duration.milliseconds(100)...Duration.seconds(60)

    /// How long the lease must show the same heartbeat before another node takes it (`lease.ttl`).
    package let ttl: Duration
    /// The time limit of a call to WeChat (`wechat.timeout`).
    package let callTimeout: Duration
    /// How long WeChat keeps the previous token alive (`wechat.overlap`).
    package let overlap: Duration
    /// How often the leader checks each token (`wechat.watch`); zero turns the routine check off.
    package let watch: Duration

    /// The time limit of a store command: 0.5 s, and up to 1 s with a long lease.
    package let commandTimeout: Duration
    /// W: a call is over this long after it was announced, on any node's clock (5.8 s).
    package let callWindow: Duration
    /// A node that has been out of touch with the store for this long checks its classic tokens itself (210 s).
    package let isolatedAfter: Duration

    /// The simulation takes one rule out to show that worlds break without it.
    package var omittedRule: Rule?

    /// Derives all figures; `ttl` and `callTimeout` must be within their allowed ranges.
    package init(
        ttl: Duration = .seconds(3),
        callTimeout: Duration = .seconds(3),
        overlap: Duration = .seconds(300),
        watch: Duration = .seconds(60)
    ) {
        self.ttl = ttl
        self.callTimeout = callTimeout
        self.overlap = overlap
        self.watch = watch
        commandTimeout = min(max(ttl / 12, .milliseconds(500)), .seconds(1))
        isolatedAfter = min(overlap.scaled(by: 0.7), .seconds(210))

        // Clocks may run 1 % apart, and a request needs a moment to leave after the last look at the clock.
        let maxCallDuration = commandTimeout + callTimeout + Self.lateness
        callWindow = .milliseconds(maxCallDuration.scaled(by: 1.01).milliseconds + 250)
    }

    /// The period of the daily limits, and how long a vanished node stays listed.
    package static let day = Duration.seconds(86_400)

    // MARK: The lease

    /// The same for every `ttl`, so that a node with a long lease does not look dead to one with a short lease.
    static let tickPeriod = Duration.milliseconds(350)
    /// `Member.tickedAt` advances in these steps.
    static let stampPeriod = Duration.seconds(5)
    /// A heartbeat is a replay if its holder's `tickedAt` is older than this.
    static let maxStampAge = stampPeriod * 3
    /// A leader that resigned takes the lease back if nobody else has after this long.
    static let abstention = Duration.seconds(3)
    /// A leader resigns after this many calls in a row that did not reach WeChat.
    static let failuresBeforeResigning = 3
    /// How long it then lets others lead.
    static let unfitPeriod = Duration.seconds(120)

    /// A node that has not ticked for this long counts as missing.
    static let missingAfter = Duration.seconds(5)

    // MARK: The store

    /// The reply to a tick is ignored if it is handled later than this, because the process must have been frozen.
    var maxTickAge: Duration { commandTimeout * 2 }

    /// Answers say `stale` when the store has not confirmed them for this long.
    package static let staleAfter = Duration.seconds(5)
    /// The store counts as away when ticks have been failing for this long, which one lost tick never does.
    static let outageAfter = Duration.milliseconds(500)
    /// This many records are read again in each `sweepPeriod`; see `ReadQueue`.
    static let sweepSize = 64
    static let sweepPeriod = Duration.seconds(1)
    /// The pause before a write or a forward is repeated.
    static let retryPause = Duration.milliseconds(250)
    /// Followers leave the leader this much time to restore a record before they do.
    static let restoreDelay = Duration.seconds(1)
    /// A jump of the store's clock counts from this size on.
    static let clockTolerance = Duration.seconds(5)

    // MARK: Callers and other nodes

    /// A caller who asks for a refresh gets an answer within this time.
    package static let maxRefreshWait = Duration.seconds(10)
    /// Without the store, a node fetches for itself once the last leader has not answered for this long.
    package static let answerWait = Duration.seconds(3)
    /// The pause between requests to the last leader is at most the credential's remaining life divided by this.
    static let requestsInTimeLeft = 4
    /// A node that stands in and cannot reach WeChat asks a peer this often; a WeCom token may be about to end.
    static let lookupPause = Duration.seconds(1)
    /// The callers who may wait at once, for all apps together.
    static let maxWaiters = 10_000
    /// The different requests about one app that may wait at once, each of which a follower forwards.
    static let maxQuestions = 64
    /// The length of `Credential.earlier`.
    static let earlierTokens = 4

    // MARK: Calls to WeChat

    /// The credentials that a node may work on at once.
    package static let maxConcurrentSteps = 64
    /// We assume that WeChat does not carry out a request later than this after we gave up on it.
    package static let lateness = Duration.seconds(2)
    /// No valid configuration has a longer call window, whatever a record claims.
    static let callWindowLimit = Schedule(ttl: allowedTTL.upperBound, callTimeout: allowedCallTimeout.upperBound)
        .callWindow
    /// After this many failures in a row, calls that may have rotated are `repairSpacing` apart.
    static let quickRetries = 2

    /// The pause after the given number of failed calls in a row; `jitter` is in `0..<1`.
    package func pause(after reaction: Refusal.Reaction, failures: Int, jitter: Double) -> Duration {
        switch reaction {
        case .backOff: backoff(failures: failures, jitter: jitter)
        // WeChat's limit is per minute, and the two seconds are a margin.
        case .nextMinute: .seconds(62)
        case .slowly: .seconds(120)
        case .pause(let duration): duration
        case .stop: .seconds(3600)
        }
    }

    /// Doubles from 1 s up to 32 s or a tenth of the overlap (30 s), whichever is less; the jitter takes off up to half.
    private func backoff(failures: Int, jitter: Double) -> Duration {
        let doubled = Duration.seconds(1 << min(failures - 1, 5))
        let limit = max(overlap / 10, .seconds(1))
        return min(doubled, limit).scaled(by: 0.5 + jitter / 2)
    }

    // MARK: Renewing

    /// WeChat's `expires_in` for a classic token.
    static let classicLife = Duration.seconds(7200)
    /// WeChat counts in whole seconds, so a smaller change in a token's expiry is no news.
    static let expiryTolerance = Duration.milliseconds(1500)
    /// WeCom has no new token until the old one ends, so the old one is served this much longer.
    static let weComGrace = Duration.seconds(2)
    /// The minimum time between two fetches that return the same credential.
    static let minPollPause = Duration.milliseconds(250)
    /// One such fetch comes this long before the credential expires.
    static let finalPollMargin = Duration.milliseconds(500)

    /// When to renew a credential; `jitter` in `0..<1` spreads apps that started together.
    func dueTime(of credential: Credential, jitter: Double) -> Instant {
        switch credential.tokenType.policy.renewal {
        case .atHalfLife:
            // That is after 45 to 55 % of its life.
            return credential.expiresAt - credential.life.scaled(by: 0.55 - 0.1 * jitter)
        case .inLastMinutes:
            // WeChat renews these only in their last five minutes, so we ask five seconds into that window.
            let window = min(overlap, credential.life.scaled(by: 0.5))
            return credential.expiresAt - window.scaled(by: 59.0 / 60)
        case .beforeTrustEnds:
            return credential.expiresAt - trust(in: credential)
        }
    }

    /// How soon to ask again when a credential is due and WeChat still returns it: 20 s, or 5 minutes for a ticket.
    func pollPause(for credential: Credential) -> Duration {
        let pause: Duration =
            switch credential.tokenType.policy.renewal {
            case .atHalfLife, .inLastMinutes: min(min(overlap, credential.life).scaled(by: 1.0 / 15), .seconds(20))
            case .beforeTrustEnds: min(credential.life.scaled(by: 1.0 / 24), .seconds(300))
            }
        return max(pause, Self.minPollPause)
    }

    /// How long to rely on a credential whose age is unknown (10 minutes).
    func trust(in credential: Credential) -> Duration { min(pollPause(for: credential) * 2, credential.life) }

    // MARK: Checking and repairing

    /// WeChat's verdict on a reported token answers everyone for this long.
    static let verdictLife = Duration.seconds(2)
    /// After this many probes in a row without a verdict, a token that has no other check counts as unwatched.
    static let failedProbesBeforeAlarm = 2
    /// Routine checks of different apps are this far apart on average, so `watch` stretches beyond 3000 apps.
    static let checkSpacing = Duration.milliseconds(20)
    /// The daily limit on an app's unplanned rotations; WeChat allows a new account 2000 calls.
    static let maxDailyRepairsOfDead = 1000
    /// Doubt can be forged, so it must not use up what dead tokens need.
    static let maxDailyRepairsInDoubt = 200

    /// The minimum time between two unplanned rotations of an app, and between two forced ones (60 s).
    package var repairSpacing: Duration { min(overlap.scaled(by: 0.2), .seconds(60)) }

    /// The minimum time between checks after takeovers, and the period of an isolated node's checks (10 s).
    var closeWatch: Duration { max(overlap.scaled(by: 1.0 / 30), .seconds(1)) }

    /// How long a token certainly lives after a call that may have replaced it (270 s).
    var usableOverlap: Duration { overlap.scaled(by: 0.9) }

    // MARK: Alarms

    /// A node whose loop has not run for this long is stuck.
    package static let stuckAfter = Duration.seconds(10)
    /// How long a passing observation, such as foreign data in the store, stays an alarm.
    static let alarmMemory = Duration.seconds(60)
    /// The same for a token that died early.
    static let earlyDeathMemory = Duration.seconds(600)
    /// The same for another process with this node's name.
    static let duplicateNameMemory = Duration.seconds(5)
    /// The same for a write that the store refused.
    static let writeRefusalMemory = Duration.seconds(5)
}
