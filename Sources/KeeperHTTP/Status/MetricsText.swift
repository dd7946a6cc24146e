internal import KeeperCore

/// The node's figures for Prometheus.
///
/// Everything is this node's own view; of what the cluster shares (tokens, epoch) each node tells its own copy. However
/// many apps there are, it has some hundred samples, and a few for each of the apps that are ill, `mostApps` at most.
struct MetricsText {
    /// Apps that are told by themselves, unless all are: those whose tokens end first.
    static let mostApps = 100

    /// What the HTTP side has counted.
    struct Served {
        /// Answers that held a token or a ticket.
        var reads = 0
        /// How many requests were refused, by the status of their answer.
        var refused: [Int: Int] = [:]
        /// How many lines of the audit were lost; nil if there is none.
        var auditLost: Int?
        /// What is left of the certificate that callers are shown, less than nothing if it has ended; nil without TLS.
        var certificateLeft: Duration?
    }

    private var figures = Exposition()

    var text: String { figures.text }

    init(
        _ status: NodeStatus, _ measured: Measurements, _ served: Served, tellsAllApps: Bool
    ) {
        tell(status)
        tell(status.alarms)
        tell(status.apps)
        tellEach(status.apps, alarmed: tellsAllApps ? nil : Set(status.alarms.compactMap(\.app)))
        tell(measured)
        tell(served)
    }

    private mutating func tell(_ status: NodeStatus) {
        let health = status.health
        figures.describe("info", .gauge, "1, with the node's name.")
        figures.sample("info", "node=\"\(health.node)\"", "1")
        figures.gauge("ready", "Whether the node should be asked for tokens.", health.isReady)
        figures.gauge("leader", "Whether the node leads, by its own lease deadline.", health.role == .leader)
        figures.gauge("epoch", "Newest term the node knows.", health.epoch)
        figures.gauge("redis_reachable", "Whether Redis answered the last command.", health.isStoreReachable)
        figures.gauge("stale", "Whether the node cannot confirm that it is up to date.", health.isStale)
        figures.gauge(
            "nodes", "Nodes seen in Redis within the last five seconds.", status.members.count { !$0.isMissing })
        figures.gauge("apps", "Apps kept.", health.appCount)
        figures.gauge("apps_ill", "Apps of which the token or a ticket needs attention.", health.illCount)
        figures.gauge("uptime_seconds", "Time since the node started.", status.uptime)
        figures.gauge("sync_age_seconds", "Time since everything known was confirmed.", health.syncAge)
        figures.gauge("lease_left_seconds", "What is left of the lease.", health.leaseLeft)
    }

    /// The same words as in the messages about alarms.
    private mutating func tell(_ alarms: [Alarm]) {
        var kinds = Tally<Alarm.Kind>()
        for alarm in alarms { kinds.note(alarm.kind) }
        figures.describe("alarms", .gauge, "What a person should look at, by kind; of apps the leader alone speaks.")
        for kind in Alarm.Kind.allCases { figures.sample("alarms", "kind=\"\(kind.rawValue)\"", "\(kinds[kind])") }
    }

    /// All apps and tickets together.
    private mutating func tell(_ apps: [AppStatus]) {
        var sums: [String: (conditions: Tally<AppStatus.Condition>, leastLeft: Duration?)] = [:]
        for app in apps {
            var sum = sums.removeValue(forKey: app.line.name) ?? (Tally(), nil)
            sum.conditions.note(app.condition)
            if let left = app.left, left > .zero { sum.leastLeft = min(left, sum.leastLeft ?? left) }
            sums[app.line.name] = sum
        }
        guard !sums.isEmpty else { return }
        let lines = sums.sorted { $0.key < $1.key }
        figures.describe("credentials", .gauge, "Tokens and tickets, by line and condition.")
        for (line, sum) in lines {
            for condition in AppStatus.Condition.allCases {
                figures.sample(
                    "credentials", "line=\"\(line)\",condition=\"\(condition.rawValue)\"",
                    "\(sum.conditions[condition])")
            }
        }
        figures.describe("credential_least_left_seconds", .gauge, "What is left of the one that ends first, by line.")
        for case (let line, (_, let left?)) in lines {
            figures.sample("credential_least_left_seconds", "line=\"\(line)\"", Exposition.seconds(left))
        }
    }

    /// Those that end first among the apps that need a look, by appid where several end at once.
    /// - Parameter alarmed: apps that do although they are well.
    private static func worst(of apps: [AppStatus], alarmed: Set<AppID>) -> [AppStatus] {
        var worst: [AppStatus] = []
        // All may be ill at once: to sort them would take longer than all the rest.
        for app in apps where !app.isWell || alarmed.contains(app.app) {
            let left = app.left ?? .zero
            if worst.count == mostApps {
                guard left < worst[mostApps - 1].left ?? .zero else { continue }
                worst.removeLast()
            }
            worst.insert(app, at: worst.firstIndex { left < $0.left ?? .zero } ?? worst.endIndex)
        }
        return worst
    }

    /// - Parameter alarmed: apps that are told although they are well; nil: all are told.
    private mutating func tellEach(_ apps: [AppStatus], alarmed: Set<AppID>?) {
        let told = alarmed.map { Self.worst(of: apps, alarmed: $0) } ?? apps
        let named = told.map { ($0, "app=\"\($0.app)\",line=\"\($0.line.name)\"") }
        guard !named.isEmpty else { return }
        func each(_ name: String, _ help: String, _ value: (AppStatus) -> String) {
            figures.describe("credential_" + name, .gauge, help)
            for (app, labels) in named { figures.sample("credential_" + name, labels, value(app)) }
        }
        each("left_seconds", "What is left of a token or ticket; 0 without one.") {
            Exposition.seconds($0.left ?? .zero)
        }
        each("uncertain", "Whether it may not be the newest.") { $0.isInDoubt ? "1" : "0" }
        each("errcode", "WeChat's code for the last attempt that failed; -1 without one, 0 after a success.") {
            $0.trouble.map { "\($0.errcode ?? -1)" } ?? "0"
        }
        each("external_rotations", "How often this node has seen it end early.") {
            "\($0.externalRotations?.count ?? 0)"
        }
        each("rotations_today", "Rotations that this node has seen in its current 24 hours.") { "\($0.rotationsToday)" }
    }
}

// MARK: What is counted from the start of the node

extension MetricsText {
    private mutating func tell(_ measured: Measurements) {
        figures.count("ticks", "Ticks sent to Redis.", measured.ticks.total)
        figures.count("renewals_failed", "Ticks that failed.", measured.failedTicks)
        figures.count("refreshes_done", "New tokens and tickets fetched by this node.", measured.fetched.total)
        figures.count("refreshes_failed", "Calls that brought none.", measured.failedFetches)
        figures.count("unknown_calls", "Failed calls that may have rotated a token.", measured.unknownCalls)
        figures.count("stale_publications", "Tokens that reached Redis too late.", measured.storedLate)
        figures.count("external_rotations", "Tokens that ended although no node replaced them.", measured.earlyDeaths)
        figures.count("restorations", "Records written back after Redis had lost them.", measured.restorations)
        figures.count("refreshes_asked", "Refreshes asked of this node.", measured.waits.total)
        figures.count("terms", "Terms won, by how the one before has ended.", measured.terms) {
            "before=\"\($0.rawValue)\""
        }
        figures.count("lease_lapses", "Leases that this node lost without giving them up.", measured.lostLeases)
        figures.count(
            "redis_replacements", "How often Redis was found restarted, replaced or emptied.",
            measured.storeReplacements)
        figures.count("rotations", "New tokens and tickets, by why they were fetched.", measured.fetched) {
            "cause=\"\($0.rawValue)\""
        }
        figures.count("wechat_calls", "Calls to WeChat, by what was asked and what came of it.", measured.callOutcomes)
        {
            "kind=\"\($0.kind.rawValue)\",outcome=\"\($0.outcome.rawValue)\""
        }
        figures.count(
            "forward_requests", "Requests that carried refreshes to the leader, by what came back.",
            measured.forwardOutcomes
        ) { "outcome=\"\($0.rawValue)\"" }
        figures.histogram("lease_renewal_seconds", "How long ticks took; the leader's renew the lease.", measured.ticks)
        figures.histogram("wechat_call_seconds", "How long calls to WeChat took.", measured.calls)
        figures.histogram("forward_seconds", "How long requests to the leader took.", measured.forwards)
        figures.histogram(
            "refresh_wait_seconds", "How long callers of this node waited for the answer to a refresh.", measured.waits)
    }

    private mutating func tell(_ served: Served) {
        figures.count("reads", "Answers that held a token or a ticket.", served.reads)
        figures.describe(
            "refused_total", .counter, "Requests refused for who asked or how often, by the status of their answer.")
        for (status, count) in served.refused.sorted(by: { $0.key < $1.key }) {
            figures.sample("refused_total", "status=\"\(status)\"", "\(count)")
        }
        if let lost = served.auditLost {
            figures.count("audit_lost", "Lines of the audit that could not be written.", lost)
        }
        figures.gauge(
            "certificate_left_seconds", "What is left of the certificate that callers are shown.",
            served.certificateLeft)
    }
}

extension AppStatus {
    /// How a token or ticket is, the worst that is true of it.
    fileprivate enum Condition: String, CaseIterable {
        /// It lives, and is the newest.
        case well
        /// It lives, and may not be the newest.
        case uncertain
        /// It lives, and the last attempt to fetch another has failed.
        case failing
        /// There is none that lives.
        case missing
    }

    fileprivate var condition: Condition {
        guard let left, left > .zero else { return .missing }
        return trouble != nil ? .failing : isInDoubt ? .uncertain : .well
    }
}
