import Alarms
import Basics
import HTTPServer
import KeeperCore
import KeeperNode

/// The node's metrics.
///
/// `MetricsController` adds the server's metrics.
extension MetricsText {
    mutating func addState(of status: NodeOverview) {
        let health = status.health
        add("info", "Always 1, labeled with the node's name.", by: "node", [health.node: 1])
        add("ready", "Whether this node is ready to receive traffic.", flag: health.isReady)
        add("leader", "Whether this node is the leader.", flag: health.role == .leader)
        add("stale", "Whether this node cannot confirm that it is up to date.", flag: health.isStale)
        add("sync_age_seconds", "Time since Redis last confirmed this node's data.", health.syncAge?.inSeconds)

        let faults = NodeFault.allCases.map { Sample(["fault": $0.rawValue], health.faults.contains($0) ? 1 : 0) }
        add("fault", "Whether this node has a fault.", samples: faults)
    }

    mutating func addMembers(_ members: [ClusterMember]) {
        let upFlags = members.map { Sample(["member": $0.name.rawValue], $0.state == .up ? 1 : 0) }
        let crashes = members.map { Sample(["member": $0.name.rawValue], $0.crashAges.count) }
        add("member_up", "Whether a member is up, rather than stopped, lost or unknown.", samples: upFlags)
        add("member_crashes", "A member's crashes in the last hour.", samples: crashes)
    }

    mutating func add(_ alarms: AlarmList, on node: NodeHealth) {
        var counts = LabeledCounter<ClusterAlarm.Kind>().counts
        let leader = node.role == .follower ? node.leader : nil
        for alarm in alarms.local.limited(to: scope) where !alarm.isConsoleOnly {
            // Prometheus adds up the nodes, and they all know of an alarm about an app or a subscriber.
            let isAboutOneItem = alarm.credentialID != nil || alarm.subject.name != nil
            let isCountedByLeader = leader.map(alarms.witnesses(of: alarm.subject).contains) == true
            if isAboutOneItem, isCountedByLeader, alarm.subject.node != node.node { continue }
            counts[alarm.kind, default: 0] += 1
        }
        add("alarms", "Active alarms. Only one node reports each app alarm.", by: "kind", counts)
    }

    /// Adds a summary of the credentials for each token type.
    mutating func addSummary(of credentials: [CredentialStatus]) {
        var states: [String: LabeledCounter<CredentialCondition>] = [:]
        var minSecondsLeft: [String: Int] = [:]
        for credential in credentials {
            let type = credential.tokenType.name
            states[type, default: LabeledCounter()].increment(credential.state)
            if credential.secondsLeft > 0 {
                minSecondsLeft[type] = min(minSecondsLeft[type, default: .max], Int(credential.secondsLeft))
            }
        }

        add("credentials", "Tokens and tickets.", by: "type", and: "state", states)
        add(
            "credential_min_ttl_seconds",
            "Time until the first valid credential expires.",
            by: "type",
            minSecondsLeft
        )
    }

    /// Adds three series for each of the credentials.
    mutating func addDetails(of credentials: [CredentialStatus], appName: (CredentialID) -> String?) {
        for gauge in CredentialGauge.all {
            let samples = credentials.map { credential in
                let labels: KeyValuePairs = [
                    "app": credential.id.description,
                    "type": credential.tokenType.name,
                    "name": appName(credential.id) ?? "",
                ]
                return Sample(labels, gauge.value(credential))
            }
            add(gauge.name, gauge.help, samples: samples)
        }
    }

    mutating func addCounters(of counts: NodeMetrics) {
        add("ticks_failed_total", "Failed heartbeats.", counts.failedTicks)
        add("terms_total", "Terms won, by how the previous one ended.", by: "previous_term", counts.terms.counts)
        add("leases_lost_total", "Leases lost without being released.", counts.lostLeases)

        add(
            "refresh_requests_total",
            "Invalid-token reports and forced refreshes received by this node. Most need no fetch.",
            counts.refreshWaits.count
        )
        add("rotations_total", "New tokens and tickets, by cause.", by: "cause", counts.fetches.counts)
        add("late_writes_total", "Tokens that arrived too late to be stored.", counts.storedLate)
        add("external_rotations_total", "Tokens invalidated early from outside the cluster.", counts.earlyDeaths)

        add(
            "wechat_calls_total",
            "Calls to fetch or check a credential.",
            by: "kind",
            and: "outcome",
            counts.callResults
        )
        add(
            "forward_requests_total",
            "Credential requests sent to other nodes, usually the leader.",
            by: "outcome",
            counts.forwardResults.counts
        )
    }

    mutating func addDurations(of counts: NodeMetrics) {
        add("tick_duration_seconds", "Duration of heartbeats on leaders and followers.", histogram: counts.ticks)
        add(
            "wechat_call_duration_seconds",
            "Duration of calls to fetch or check a credential.",
            histogram: counts.calls
        )
        add(
            "forward_duration_seconds",
            "Duration of credential requests to other nodes.",
            histogram: counts.forwards
        )
        add("refresh_wait_seconds", "Time that callers waited for a refresh.", histogram: counts.refreshWaits)
    }
}

/// A metric with one sample for each credential.
private struct CredentialGauge {
    static let all = [
        CredentialGauge(name: "credential_ttl_seconds", help: "Time until the credential expires, or 0 if missing.") {
            Int($0.secondsLeft)
        },
        CredentialGauge(
            name: "credential_errcode",
            help: "WeChat's last errcode: 0 after a success, -1 if there was no response."
        ) {
            guard let failure = $0.lastFailure else { return 0 }
            return failure.errcode ?? -1
        },
        CredentialGauge(name: "credential_external_rotations", help: "Times the credential was invalidated early.") {
            $0.externalRotations?.count ?? 0
        },
    ]

    let name: String
    let help: String
    let value: @Sendable (CredentialStatus) -> Int
}
