import Basics
import KeeperCore
import KeeperNode

/// Prometheus's text format; a name that ends in `_total` is a counter.
struct Metrics {
    private(set) var text = ""

    /// Adds one sample for each item.
    mutating func add<Item, Value: CustomStringConvertible>(
        _ name: String,
        _ help: String,
        for items: some Collection<Item>,
        sample: (Item) -> (labels: KeyValuePairs<String, String>, value: Value)
    ) {
        describe(name, help, type: name.hasSuffix("_total") ? "counter" : "gauge")
        for item in items {
            let (labels, value) = sample(item)
            // Without control characters, JSON's escapes are those of Prometheus.
            let list = labels.map { "\($0)=\(JSON.quoted(String(utf8: $1.utf8.filter { $0 >= 0x20 })))" }.joined(
                separator: ","
            )
            text += "wxkeeper_\(name)\(list.isEmpty ? "" : "{\(list)}") \(value)\n"
        }
    }

    mutating func add(_ name: String, _ help: String, _ value: (some CustomStringConvertible)?) {
        add(name, help, for: value.map { [$0] } ?? []) { ([:], $0) }
    }

    mutating func add(_ name: String, _ help: String, by label: String, _ values: [some Comparable: Int]) {
        add(name, help, for: values.sorted(by: <)) { ([label: "\($0.key)"], $0.value) }
    }

    mutating func add(_ name: String, _ help: String, _ histogram: Histogram) {
        describe(name, help, type: "histogram")
        let limits = Histogram.limitsInSeconds.map(\.description) + ["+Inf"]
        for (limit, count) in zip(limits, histogram.buckets + [histogram.count]) {
            text += "wxkeeper_\(name)_bucket{le=\"\(limit)\"} \(count)\n"
        }
        text += "wxkeeper_\(name)_sum \(histogram.sum.inSeconds)\nwxkeeper_\(name)_count \(histogram.count)\n"
    }

    private mutating func describe(_ name: String, _ help: String, type: String) {
        text += "# HELP wxkeeper_\(name) \(help)\n# TYPE wxkeeper_\(name) \(type)\n"
    }

    mutating func add(_ status: NodeStatus) {
        let health = status.health
        add("info", "Always 1; the label is the node's name.", by: "node", [health.node: 1])
        add("ready", "Whether callers should be sent to this node.", health.isReady ? 1 : 0)
        add("leader", "Whether this node leads.", health.role == .leader ? 1 : 0)
        add("epoch", "The current term.", health.epoch)
        add("redis_reachable", "Whether Redis answered the last heartbeat.", health.isStoreReachable ? 1 : 0)
        add("stale", "Whether this node cannot confirm that it is up to date.", health.isStale ? 1 : 0)
        add("nodes", "Nodes seen in the last five seconds.", status.members.count { !$0.isMissing })
        add("apps", "Configured apps.", health.appCount)
        add("apps_ill", "Apps whose token or ticket needs attention.", health.unhealthyAppCount)
        add("uptime_seconds", "Time since this node started.", status.uptime.inSeconds)
        add("sync_age_seconds", "Time since Redis last confirmed this node's data.", health.syncAge?.inSeconds)
        add("lease_left_seconds", "Time left on the leader's lease.", health.leaseLeft?.inSeconds)
        var alarms = zeros(Alarm.Kind.allCases.map(\.rawValue))
        for alarm in status.alarms { alarms[alarm.kind.rawValue, default: 0] += 1 }
        add("alarms", "Current alarms; only the leader has those about apps.", by: "kind", alarms)
    }

    mutating func add(_ apps: [CredentialStatus], namingAll: Bool, name: (CredentialID) -> String?) {
        var states: [String: [String: Int]] = [:]
        var leastLeft: [String: Int] = [:]
        for app in apps {
            let (line, left) = (app.tokenType.name, Int(app.secondsLeft))
            states[line, default: zeros(StatusDocument.State.allCases.map(\.rawValue))][app.state.rawValue]? += 1
            if left > 0 { leastLeft[line] = min(left, leastLeft[line] ?? left) }
        }
        add("credentials", "Tokens and tickets.", by: ("line", "condition"), states)
        add("credential_least_left_seconds", "Time until the first valid credential expires.", by: "line", leastLeft)

        let troubled = apps.filter { $0.state != .healthy || $0.externalRotations != nil }
        let named = namingAll ? apps[...] : troubled.sorted { $0.secondsLeft < $1.secondsLeft }.prefix(100)
        func addEach(_ metric: String, _ help: String, value: (CredentialStatus) -> Int) {
            add(metric, help, for: named) {
                (["app": $0.id.description, "line": $0.tokenType.name, "name": name($0.id) ?? ""], value($0))
            }
        }
        addEach("credential_left_seconds", "Time until it expires; 0 if there is none.") { Int($0.secondsLeft) }
        addEach("credential_uncertain", "Whether it is dead or may have been replaced.") { $0.isInDoubt ? 1 : 0 }
        addEach("credential_errcode", "WeChat's last errcode; -1 if it did not answer, 0 after a success.") {
            $0.lastFailure.map { $0.errcode ?? -1 } ?? 0
        }
        addEach("credential_external_rotations", "How often it ended early.") { $0.externalRotations?.count ?? 0 }
        addEach("credential_rotations_today", "Renewals in the current 24 hours.", value: \.rotationsToday)
    }

    mutating func add(_ counts: Measurements) {
        add("ticks_total", "Heartbeats sent to Redis.", counts.heartbeats.count)
        add("renewals_failed_total", "Heartbeats that failed.", counts.failedHeartbeats)
        add("terms_total", "Terms won, by how the previous one ended.", by: "before", counts.terms)
        add("lease_lapses_total", "Leases lost without being released.", counts.lostLeases)
        add("redis_replacements_total", "Times Redis was restarted, replaced or emptied.", counts.storeReplacements)
        add("restorations_total", "Credentials written back after Redis lost them.", counts.restorations)
        add("refreshes_asked_total", "Refreshes that callers requested.", counts.waits.count)
        add("refreshes_done_total", "New tokens and tickets fetched.", counts.fetchCount)
        add("refreshes_failed_total", "Fetches that failed.", counts.failedFetches)
        add("rotations_total", "New tokens and tickets, by why they were fetched.", by: "cause", counts.fetches)
        add("unknown_calls_total", "Failed fetches that may have replaced a token.", counts.unknownCalls)
        add("stale_publications_total", "Tokens that arrived too late to be stored.", counts.storedLate)
        add("external_rotations_total", "Tokens that ended although no node replaced them.", counts.earlyDeaths)
        add("wechat_calls_total", "Calls to fetch or check a credential.", by: ("kind", "outcome"), counts.callOutcomes)
        add("forward_requests_total", "Refreshes forwarded to the leader.", by: "outcome", counts.forwardOutcomes)
        add("lease_renewal_seconds", "Duration of heartbeats.", counts.heartbeats)
        add("wechat_call_seconds", "Duration of calls to fetch or check a credential.", counts.calls)
        add("forward_seconds", "Duration of requests to the leader.", counts.forwards)
        add("refresh_wait_seconds", "Time that callers waited for a refresh.", counts.waits)
    }

    private mutating func add(
        _ name: String,
        _ help: String,
        by labels: (String, String),
        _ table: [String: [String: Int]]
    ) {
        let cells = table.flatMap { row, columns in columns.map { (row, $0.key, $0.value) } }
        add(name, help, for: cells.sorted(by: <)) { ([labels.0: $0.0, labels.1: $0.1], $0.2) }
    }
}

private func zeros(_ labels: [String]) -> [String: Int] { Dictionary(uniqueKeysWithValues: labels.map { ($0, 0) }) }
