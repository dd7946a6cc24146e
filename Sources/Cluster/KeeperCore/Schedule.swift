import Basics

/// The core's timings and limits.
///
/// Four are configurable, and the rest are derived from them or fixed. The figures in these comments assume the
/// defaults and tokens that live for two hours. Most of them scale down with `overlap` or the token's lifetime, so that
/// a demo with two-minute tokens behaves like production.
package struct Schedule: Equatable, Sendable {
    /// The range of `lease.ttl`.
    package static let allowedTTL = Duration.seconds(2)...Duration.seconds(300)
    /// The range of `wechat.timeout`.
    package static let allowedCallTimeout = Duration.milliseconds(100)...Duration.seconds(60)

    /// How long the lease must show the same heartbeat before another node takes it (`lease.ttl`).
    package let ttl: Duration
    /// The timeout for calls to WeChat (`wechat.timeout`).
    package let callTimeout: Duration
    /// How long WeChat keeps the previous token alive (`wechat.overlap`).
    package let overlap: Duration
    /// How often the leader checks each token (`wechat.watch`), or nil for `TokenPolicy.watchInterval`.
    ///
    /// Zero disables the routine check.
    package let watch: Duration?

    /// The timeout for store commands: 0.5 s, or up to 1 s with a long lease.
    package let commandTimeout: Duration
    /// W, the maximum time from a call's announcement to its end, on any node's clock (5.8 s).
    package let callWindow: Duration
    /// A node that has not reached the store for this long checks its classic tokens itself (210 s).
    package let isolatedAfter: Duration

    /// A rule that the simulation disables, to show that the protocol fails without it.
    package var omittedRule: Rule?

    /// Creates a schedule from the four configurable values.
    ///
    /// `ttl` and `callTimeout` must be within their allowed ranges.
    package init(
        ttl: Duration = .seconds(3),
        callTimeout: Duration = .seconds(3),
        overlap: Duration = .seconds(300),
        watch: Duration? = nil
    ) {
        self.ttl = ttl
        self.callTimeout = callTimeout
        self.overlap = overlap
        self.watch = watch
        commandTimeout = min(max(ttl / 12, .milliseconds(500)), .seconds(1))
        isolatedAfter = min(overlap.scaled(by: 0.7), .seconds(210))

        // Allow for 1 % of clock drift, and for the delay between the last deadline check and sending the request.
        let maxCallDuration = commandTimeout + callTimeout + Self.lateness
        callWindow = .milliseconds(maxCallDuration.scaled(by: 1.01).milliseconds + 250)
    }

    /// The period of the daily limits, and how long the store keeps a node's last heartbeat.
    package static let day = Duration.seconds(86_400)

    // MARK: The lease

    /// The time between ticks.
    ///
    /// It does not depend on `ttl`, so that a node with a long lease does not look dead to one with a short lease.
    static let tickPeriod = Duration.milliseconds(350)
    /// The granularity of `NodeStatus.tickedAt`.
    static let stampPeriod = Duration.seconds(5)
    /// A heartbeat is a replay if its holder's `tickedAt` is older than this.
    static let maxStampAge = stampPeriod * 3
    /// A leader that resigned takes the lease back after this long if no other node has taken it.
    static let stepDownCooldown = Duration.seconds(3)
    /// How long a released lease is left to the successor that its holder has named (1 s).
    ///
    /// The successor needs one tick to see the offer, and another to accept it.
    var headStart: Duration { commandTimeout * 2 }
    /// A turn lasts long enough for every peer to see it, and for waiting reports to arrive.
    static let minTurn = Duration.milliseconds(700)
    /// A leader gives up on a token after this many consecutive failed calls, at the latest.
    static let failuresPerTurn = 3
    /// How long it may then keep the lease to try its other tokens (8.8 s).
    var maxHandoverDelay: Duration { callWindow + callTimeout }

    /// A node that has not ticked for this long counts as missing.
    package static let missingAfter = Duration.seconds(5)

    // MARK: Members and faults

    /// The minimum time between two status requests to a member.
    static let statusPeriod = Duration.seconds(1)
    package static let statusTimeout = Duration.seconds(2)
    /// The minimum time between two checks of the same kind.
    static let healthCheckPeriod = Duration.seconds(1)
    /// The timeout for a check of WeChat.
    ///
    /// It does not follow `wechat.timeout`, because three checks must fit into the 20 s in which traffic moves.
    package static let weChatCheckTimeout = Duration.seconds(3)
    /// How long a peer must pass a check that this node fails, before it counts as better.
    static let evidencePeriod = Duration.seconds(3)
    /// How often an app's token is checked while WeChat rejects some node's address for it.
    static let addressCheckPeriod = Duration.seconds(60)
    /// The minimum time between two such checks, however many calls are rejected.
    static let minAddressCheckPause = Duration.seconds(5)

    // MARK: The store

    /// A tick's reply is ignored if it is handled later than this, because the process must have been paused.
    var maxTickAge: Duration { commandTimeout * 2 }

    /// Responses are marked `stale` when the store has not confirmed the node's state for this long.
    package static let staleAfter = Duration.seconds(5)
    /// The store counts as unavailable when ticks have failed for this long.
    ///
    /// A single lost tick is never enough.
    static let outageAfter = Duration.milliseconds(500)
    /// The number of records that are reread in each `sweepPeriod`.
    ///
    /// See `ReadQueue`.
    static let sweepSize = 64
    static let sweepPeriod = Duration.seconds(1)
    /// The delay before retrying a write or a forwarded request.
    static let retryPause = Duration.milliseconds(250)
    /// Followers give the leader this long to restore a record before they restore it themselves.
    static let restoreDelay = Duration.seconds(1)
    /// A change in the store's or the machine's clock that is larger than this counts as a jump.
    package static let clockTolerance = Duration.seconds(5)

    // MARK: Callers and other nodes

    /// A caller that requests a refresh gets a response within this time.
    package static let maxRefreshWait = Duration.seconds(10)
    /// During a store outage, a node fetches by itself once the last leader has not responded for this long.
    package static let responseWait = Duration.seconds(3)
    /// Limits the interval between requests to the last leader to this fraction (1/n) of the remaining lifetime.
    static let pollsPerRemainingLifetime = 4
    /// How often a node asks a peer for a credential that it needs and cannot fetch.
    ///
    /// The pause is short because a WeCom token may be about to expire.
    static let lookupPause = Duration.seconds(1)
    /// Allows 500 lookups a second instead of 50, for a node that starts with thousands of classic apps.
    static let urgentLookupSpeedup = 10
    /// The maximum number of waiting callers, across all apps.
    static let maxWaiters = 10_000
    /// The maximum number of distinct waiting requests per app.
    ///
    /// A follower forwards each of them.
    static let maxRequestGroups = 64
    /// The maximum length of `Credential.earlier`.
    static let earlierTokens = 4

    // MARK: Calls to WeChat

    /// The maximum number of credentials that a node works on at once.
    package static let maxConcurrentSteps = 64
    /// We assume that WeChat never processes a request more than this long after it timed out on our side.
    package static let lateness = Duration.seconds(2)
    /// The longest call window that a valid configuration can have.
    ///
    /// Windows read from a record are clamped to this.
    static let callWindowLimit = Schedule(ttl: allowedTTL.upperBound, callTimeout: allowedCallTimeout.upperBound)
        .callWindow
    /// After this many failures in a row, calls that may have rotated are `repairSpacing` apart.
    static let quickRetries = 2
    /// The longest pause for an app that has had a token, which allows two tries in a stable token's last minutes.
    ///
    /// WeChat sometimes returns even a "permanent" error only once.
    static let maxRenewalPause = Duration.seconds(180)

    /// The delay after the given number of consecutive failed calls.
    ///
    /// `jitter` is in `0..<1`.
    package func pause(after reaction: Rejection.Reaction, failures: Int, jitter: Double) -> Duration {
        switch reaction {
        case .backOff: backoff(failures: failures, jitter: jitter)
        // WeChat's limit is per minute, and the two seconds are a margin.
        case .nextMinute: .seconds(62)
        case .slowly: .seconds(120)
        case .pause(let duration): duration
        case .stop: .seconds(3600)
        }
    }

    /// Doubles from 1 s up to 32 s or a tenth of the overlap (30 s), whichever is less.
    ///
    /// The jitter subtracts up to half.
    private func backoff(failures: Int, jitter: Double) -> Duration {
        let doubled = Duration.seconds(1 << min(failures - 1, 5))
        let limit = max(overlap / 10, .seconds(1))
        return min(doubled, limit).scaled(by: 0.5 + jitter / 2)
    }

    // MARK: Renewing

    /// WeChat's `expires_in` for a classic token.
    static let classicLifetime = Duration.seconds(7200)
    /// WeChat counts in whole seconds, so a change in a token's expiry that is smaller than this is ignored.
    static let expiryTolerance = Duration.milliseconds(1500)
    /// WeCom issues no new token until the old one expires, so the old one is served this much longer.
    static let weComGrace = Duration.seconds(2)
    /// The minimum time between two fetches that return the same credential.
    static let minPollPause = Duration.milliseconds(250)
    /// The last of those fetches is made this long before the credential expires.
    static let finalPollMargin = Duration.milliseconds(500)

    /// A ticket is fetched again every five minutes, unless its `TicketBudget` is too small for that.
    static let ticketChecksPerLifetime = 24
    /// It is also fetched this long after the latest time at which it can end.
    static let ticketEndMargin = Duration.seconds(3)

    /// When to renew a credential.
    ///
    /// `jitter` is in `0..<1` and spreads out apps that started together.
    func dueTime(of credential: Credential, jitter: Double) -> Instant {
        switch credential.tokenType.policy.renewal {
        case .atHalfLife:
            // Renew after 45 to 55 % of the lifetime.
            return credential.expiresAt - credential.lifetime.scaled(by: 0.55 - 0.1 * jitter)
        case .inLastMinutes:
            // WeChat renews these only in their last five minutes, so we ask five seconds into that window.
            let window = min(overlap, credential.lifetime.scaled(by: 0.5))
            return credential.expiresAt - window.scaled(by: 59.0 / 60)
        case .beforeTrustEnds:
            return credential.expiresAt - pollPause(for: credential)
        }
    }

    /// When a classic token is overdue: with 40 % of its lifetime left (48 minutes).
    ///
    /// Its renewal is due with 45 to 55 % left, so by then every node should have the new token.
    static func overdueTime(ofClassic token: Credential) -> Instant { token.expiresAt - token.lifetime.scaled(by: 0.4) }

    /// How soon to ask again when a credential is due and WeChat still returns it: 20 s, or 5 minutes for a ticket.
    func pollPause(for credential: Credential) -> Duration {
        let pause: Duration =
            switch credential.tokenType.policy.renewal {
            case .atHalfLife, .inLastMinutes: min(min(overlap, credential.lifetime).scaled(by: 1.0 / 15), .seconds(20))
            case .beforeTrustEnds: min(credential.lifetime / Self.ticketChecksPerLifetime, .seconds(300))
            }
        return max(pause, Self.minPollPause)
    }

    /// How long to trust a credential whose age is unknown (10 minutes).
    func trust(in credential: Credential) -> Duration { min(pollPause(for: credential) * 2, credential.lifetime) }

    // MARK: Checking and repairing

    /// The minimum time between two probes that reports cause, because probes have a quota.
    static let probeSpacing = Duration.seconds(2)
    /// How many times a reported token's probe is retried without another report.
    static let maxRechecks = 4
    /// A token counts as unchecked after this many consecutive failed probes, unless a fetch can check it instead.
    static let failedProbesBeforeAlarm = 2
    /// The average time between routine checks of different apps.
    ///
    /// With more than 500 stable apps, a round therefore takes longer than their default `watch`.
    static let checkSpacing = Duration.milliseconds(20)
    /// The shortest time between probes that stand in for fetches, unless `watch` is set or a nudge asks for one.
    ///
    /// WeChat reportedly allows only 1000 probes a day.
    static let minDefaultProbePause = Duration.seconds(120)
    /// The average number of routine checks that start together, because waking the threads costs more than a check.
    ///
    /// Even a large batch should stay below half of `maxConcurrentSteps`, where nudges are dropped.
    static let checksPerBatch = 15
    /// The checks of up to this many apps are not spread out.
    static let maxUnspreadChecks = 20
    /// The minimum time between two rounds of checks that clock jumps cause.
    static let jumpCheckSpacing = Duration.seconds(2)
    /// After a clock jump, tickets are checked this much later than tokens.
    static let ticketCheckDelay = Duration.seconds(1)
    /// The daily limit on an app's unplanned rotations.
    ///
    /// WeChat allows a new account 2000 calls.
    static let maxDailyDeadTokenRepairs = 1000
    /// The lower daily limit for tokens in doubt.
    ///
    /// The doubt mark can be forged, so it must not use up the quota that is needed to replace dead tokens.
    static let maxDailyInDoubtRepairs = 200

    /// The minimum time between an app's unplanned rotations, and between its forced rotations (60 s).
    package var repairSpacing: Duration { min(overlap.scaled(by: 0.2), .seconds(60)) }

    /// How often an isolated node checks its tokens (10 s).
    ///
    /// This is also the minimum time between checks that are triggered by takeovers.
    var fastCheckInterval: Duration { max(overlap.scaled(by: 1.0 / 30), .seconds(1)) }

    /// How long a token is guaranteed to work after a call that may have replaced it (270 s).
    var usableOverlap: Duration { overlap.scaled(by: 0.9) }

    // MARK: Alarms

    /// A node whose loop has not run for this long is stuck.
    package static let stuckAfter = Duration.seconds(10)
    /// How long an alarm stays active after a transient problem, such as foreign data in the store.
    static let alarmRetention = Duration.seconds(60)
    /// How long the alarm stays active after a token dies early.
    static let earlyDeathRetention = Duration.seconds(600)
    /// How long the alarm stays active after another process is seen with this node's name.
    static let duplicateNameRetention = Duration.seconds(5)
    /// How long a rejected write is reported as a store error.
    static let writeRejectionRetention = Duration.seconds(5)
}
