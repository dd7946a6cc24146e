import Basics
import KeeperCore
import KeeperMessages
import KeeperNode

/// Turns a snapshot into the status document, in time proportional to the number of apps.
struct StatusBuilder {
    let snapshot: Snapshot
    let now: Instant
    let language: Language
    let name: (CredentialID) -> String?

    private static let mostConcerns = 20
    private static let mostAppsInConcern = 5

    /// Which credentials to list.
    struct Selection {
        enum Order: String, CaseIterable { case state, appid, left, rotations }

        /// Part of an appid or a name, or a whole errcode.
        var search: String
        var order: Order
        var page: Int
        var limit: Int
    }

    /// Something that is wrong, with all the apps that it affects.
    private struct Finding {
        let message: Message
        var apps: [CredentialID] = []
    }

    func document(
        _ selection: Selection,
        cluster: String?,
        reads: Int,
        measurements: Measurements,
        canOperate: Bool
    ) -> StatusDocument {
        let status = snapshot.status(at: now)
        let health = status.health
        let concerns = concerns(from: findings(in: status), among: status.credentials)
        let (apps, listing) = list(selection, of: status.credentials)
        func peer(_ seen: SeenMember) -> StatusDocument.Peer {
            let differences = snapshot.node.comparison.alarmsByPeer[seen.member.name, default: []]
            return StatusDocument.Peer(
                name: seen.member.name.rawValue,
                address: seen.member.address,
                leader: seen.member.name == health.leader,
                lastSeenMs: seen.silence.milliseconds,
                wechat: seen.member.reachesWeChat ? "fit" : "unfit",
                appsDiffer: differences.contains { $0.kind == .appsDiffer },
                clientsDiffer: differences.contains { $0.kind == .clientsDiffer }
            )
        }
        return StatusDocument(
            level: concerns.first?.level ?? .healthy,
            summary: concerns.first?.summary ?? Message.allWell.text(in: language),
            concerns: concerns,
            cluster: cluster,
            node: StatusDocument.AnsweringNode(
                name: health.node.rawValue,
                address: status.me.address,
                role: health.role.rawValue,
                uptimeSeconds: status.uptime.wholeSeconds
            ),
            leader: health.leader?.rawValue,
            epoch: health.epoch,
            leaseLeftMs: health.leaseLeft?.milliseconds,
            ready: health.isReady,
            reasons: health.reasonsNotReady.map(\.rawValue),
            redis: snapshot.redisState(health),
            syncAgeMs: health.syncAge?.milliseconds,
            stale: health.isStale,
            nodes: status.members.filter { !$0.isMissing }.map(peer),
            nodesMissing: status.members.filter(\.isMissing).map(peer),
            counters: StatusDocument.Counters(
                apps: health.appCount,
                unhealthyApps: health.unhealthyAppCount,
                secondsLeft: status.credentials.lazy.filter { !$0.tokenType.isTicket }.map(\.secondsLeft).min(),
                reads: reads,
                refreshesDone: measurements.fetchCount,
                refreshesFailed: measurements.failedFetches
            ),
            apps: apps,
            listing: listing,
            canOperate: canOperate
        )
    }

    /// Everything wrong in the cluster, whichever node answers, without what merely follows from something else.
    private func findings(in status: NodeStatus) -> [Finding] {
        var alarms = status.alarms + snapshot.node.peers.flatMap(\.shellAlarms)
        if !snapshot.node.reportsOnApps(at: now) { alarms += snapshot.clusterAlarms(at: now) }
        // A node raises the alarm only about the leader, but its page compares it with every other node.
        alarms.removeAll { $0.kind == .appsDiffer || $0.kind == .clientsDiffer }
        alarms += snapshot.node.comparison.alarms
        // A concern is worded after its first app, which should be the one with the least time.
        alarms.sort { ($0.timeLeft ?? .zero) < ($1.timeLeft ?? .zero) }
        let tokenless = Set(alarms.lazy.filter { $0.kind == .noToken }.map(\.credentialID))
        alarms.removeAll { alarm in
            let isRepeated =
                (alarm.kind == .failing || alarm.kind == .stopped) && tokenless.contains(alarm.credentialID)
            return isRepeated || alarm.kind == .notReady
        }

        let own = status.health.reasonsNotReady.filter { [.draining, .stuck, .outOfStep].contains($0) }
        var findings = own.map { Finding(message: $0.message) } + Self.grouped(alarms)
        let uncertain = status.credentials.filter { $0.state == .uncertain }.map(\.id)
        if !uncertain.isEmpty {
            findings.append(Finding(message: .inDoubt, apps: uncertain))
        }
        if !alarms.contains(where: \.namesItsCause) {
            let unfit = status.members.filter { !$0.isMissing && !$0.member.reachesWeChat }
            findings += unfit.map { Finding(message: .nodeUnfit($0.member.name)) }
        }
        return findings
    }

    /// Groups apps with the same alarm and words only the first of each group, since ten thousand may have it at once.
    private static func grouped(_ alarms: [Alarm]) -> [Finding] {
        var groups: [[Alarm]] = []
        for alarm in alarms {
            if alarm.credentialID != nil, let index = groups.firstIndex(where: { $0[0].isLike(alarm) }) {
                groups[index].append(alarm)
            } else {
                groups.append([alarm])
            }
        }
        return groups.map { group in
            let alarm = group[0].generalized(forManyApps: group.count > 1)
            return Finding(message: alarm.message, apps: group.compactMap(\.credentialID))
        }
    }

    private func concerns(from findings: [Finding], among apps: [CredentialStatus]) -> [StatusDocument.Concern] {
        let gravestFirst = findings.sorted { $0.message.severity > $1.message.severity }
        return gravestFirst.prefix(Self.mostConcerns).map { finding in
            let message = finding.message
            let named = Set(finding.apps.prefix(Self.mostAppsInConcern))
            return StatusDocument.Concern(
                code: message.code,
                level: message.severity == .critical ? .bad : .attention,
                errcode: message.errcode,
                summary: message.text(in: language),
                advice: message.advice(in: language),
                apps: apps.filter { named.contains($0.id) }.map(credential),
                appCount: finding.apps.count
            )
        }
    }

    private func list(
        _ selection: Selection,
        of apps: [CredentialStatus]
    ) -> ([StatusDocument.Credential], StatusDocument.Listing) {
        let search = Array(selection.search.lowercased().utf8)
        func matches(_ app: CredentialStatus) -> Bool {
            let text = Array("\(app.id) \(name(app.id) ?? "")".lowercased().utf8)
            return text.indices.contains { text[$0...].starts(with: search) }
                || app.lastFailure?.errcode?.description == selection.search
        }
        let rank: (CredentialStatus) -> Int =
            switch selection.order {
            case .state: { StatusDocument.State.allCases.firstIndex(of: $0.state) ?? 0 }
            case .left: { Int($0.secondsLeft) }
            case .rotations: { -$0.rotationsToday }
            case .appid: { _ in 0 }
            }
        // The snapshot is in order of appid, which breaks ties.
        let found = apps.indices.filter { search.isEmpty || matches(apps[$0]) }.map { (rank(apps[$0]), $0) }
        let pages = max(1, (found.count + selection.limit - 1) / selection.limit)
        let page = min(selection.page, pages)
        return (
            found.sorted(by: <).dropFirst((page - 1) * selection.limit).prefix(selection.limit).map {
                credential(apps[$1])
            },
            StatusDocument.Listing(
                total: apps.count,
                found: found.count,
                page: page,
                pages: pages,
                limit: selection.limit
            )
        )
    }

    private func credential(_ app: CredentialStatus) -> StatusDocument.Credential {
        StatusDocument.Credential(
            appid: app.id.description,
            name: name(app.id),
            tokenType: app.tokenType.name,
            isHealthy: app.isHealthy,
            state: app.state,
            version: app.version,
            fingerprint: app.fingerprint?.rawValue,
            secondsLeft: app.left?.wholeSeconds,
            lifeSeconds: app.life?.wholeSeconds,
            ageSeconds: app.age?.wholeSeconds,
            lastFailure: app.lastFailure.map {
                StatusDocument.Cause(errcode: $0.errcode, summary: $0.message.text(in: language))
            },
            nextAttemptSeconds: app.nextAttempt?.wholeSeconds,
            rotationsToday: app.rotationsToday
        )
    }
}

extension CredentialStatus {
    var secondsLeft: Int64 { left?.wholeSeconds ?? 0 }

    var state: StatusDocument.State {
        guard let left, left > .zero else { return .missing }
        return lastFailure != nil ? .failing : isInDoubt ? .uncertain : .healthy
    }
}

extension Alarm {
    /// Whether the alarm says why something fails, which makes a word about unfit nodes superfluous.
    fileprivate var namesItsCause: Bool {
        switch self {
        case .noToken(_, .some), .stopped, .failing, .storeUnreachable(.some), .reloadFailed: true
        default: false
        }
    }

    /// Whether one concern can stand for both alarms.
    fileprivate func isLike(_ other: Alarm) -> Bool {
        guard failure?.signature == other.failure?.signature, credentialID?.noun == other.credentialID?.noun else {
            return false
        }
        switch (self, other) {
        case (.stopped, .failing), (.failing, .stopped):
            return true
        case (.addressRefused(_, let ours), .addressRefused(_, let theirs)):
            return ours.weChatError?.node == theirs.weChatError?.node
        default:
            return kind == other.kind
        }
    }

    /// The alarm without what belongs to one call, or to one app of many.
    fileprivate func generalized(forManyApps: Bool) -> Alarm {
        guard let failure = failure?.generalized(forManyApps: forManyApps) else { return self }
        return switch self {
        case .noToken(let app, _): .noToken(app, failure)
        case .stopped(let app, _): .stopped(app, failure)
        case .failing(let app, _): .failing(app, failure)
        case .addressRefused(let app, _): .addressRefused(app, failure)
        default: self
        }
    }
}

extension FetchFailure {
    fileprivate func generalized(forManyApps: Bool) -> FetchFailure {
        switch reason {
        case .refused(var error):
            error.requestID = nil
            if forManyApps { error.app = nil }
            return FetchFailure(refusedWith: error)
        case .unreachable:
            // curl's English would fill the headline; the history has it.
            return FetchFailure(.unreachable(detail: nil), contact: contact)
        default:
            return self
        }
    }
}
