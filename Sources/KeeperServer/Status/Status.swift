import Basics
import KeeperCore
import KeeperMessages
import KeeperNode

/// Turns a snapshot into the status document, in time proportional to the number of apps.
struct StatusBuilder {
    let snapshot: Snapshot
    let now: Instant
    let language: Language
    let name: (AppID) -> String?

    private static let mostConcerns = 20
    private static let mostAppsInConcern = 5

    /// Which credentials to list.
    struct Selection {
        static let orders = ["state", "appid", "left", "rotations"]

        /// Part of an appid or a name, or a whole errcode.
        var search: String
        var order: String
        var page: Int
        var limit: Int
    }

    /// - Parameter warnings: troubles that only the server knows of.
    func document(
        _ selection: Selection,
        cluster: String?,
        reads: Int,
        measurements: Measurements,
        warnings: [Trouble]
    ) -> StatusDocument {
        let status = snapshot.status(at: now)
        let health = status.health
        let concerns = concerns(from: troubles(in: status) + warnings.map { ($0, nil) }, among: status.apps)
        let (apps, listing) = list(selection, of: status.apps)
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
            level: concerns.first?.level ?? .well,
            summary: concerns.first?.summary ?? Trouble("all-well").text(in: language),
            concerns: concerns,
            cluster: cluster,
            node: StatusDocument.Node(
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
                appsIll: health.illCount,
                secondsLeft: status.apps.lazy.filter { !$0.line.isTicket }.map(\.secondsLeft).min(),
                reads: reads,
                refreshesDone: measurements.fetchCount,
                refreshesFailed: measurements.failedFetches
            ),
            apps: apps,
            listing: listing
        )
    }

    /// Everything wrong in the cluster, whichever node answers, without what merely follows from something else.
    private func troubles(in status: NodeStatus) -> [(trouble: Trouble, app: AppID?)] {
        var alarms = status.alarms + snapshot.node.peers.flatMap(\.shellAlarms)
        if !snapshot.node.reportsOnApps(at: now) { alarms += snapshot.clusterAlarms(at: now) }
        // A node raises the alarm only about the leader, but its page compares it with every other node.
        alarms.removeAll { $0.kind == .appsDiffer || $0.kind == .clientsDiffer }
        alarms += snapshot.node.comparison.alarms
        // A concern is worded after its first app, which should be the one with the least time.
        alarms.sort { ($0.timeLeft ?? .zero) < ($1.timeLeft ?? .zero) }
        let tokenless = Set(alarms.lazy.filter { $0.kind == .noToken }.map(\.app))
        var troubles: [(trouble: Trouble, app: AppID?)] = alarms.compactMap { alarm in
            let isRepeated = (alarm.kind == .failing || alarm.kind == .stopped) && tokenless.contains(alarm.app)
            return isRepeated || alarm.kind == .notReady ? nil : (alarm.trouble, alarm.app)
        }
        let own = status.health.reasonsNotReady.filter { [.draining, .stuck, .outOfStep].contains($0) }
        troubles = own.map { ($0.trouble, nil) } + troubles
        troubles += status.apps.filter { $0.state == .uncertain }.map { (Trouble("in-doubt"), $0.app) }
        if !troubles.contains(where: { $0.trouble.cause != nil }) {
            let unfit = status.members.filter { !$0.isMissing && !$0.member.reachesWeChat }
            troubles += unfit.map { (Trouble("node-unfit", ["node": "\($0.member.name)"]), nil) }
        }
        return troubles
    }

    /// Groups apps with the same trouble, since ten thousand may have it at once.
    private func concerns(
        from troubles: [(trouble: Trouble, app: AppID?)],
        among apps: [AppStatus]
    ) -> [StatusDocument.Concern] {
        var groups: [(trouble: Trouble, apps: [AppID])] = []
        for (trouble, app) in troubles {
            if let app, let index = groups.firstIndex(where: { $0.trouble.isLike(trouble) }) {
                groups[index].apps.append(app)
            } else {
                groups.append((trouble, app.map { [$0] } ?? []))
            }
        }
        groups.sort { $0.trouble.severity > $1.trouble.severity }
        return groups.prefix(Self.mostConcerns).map { trouble, ids in
            let trouble = trouble.generalized(forManyApps: ids.count > 1)
            let named = Set(ids.prefix(Self.mostAppsInConcern))
            return StatusDocument.Concern(
                code: trouble.code,
                level: trouble.severity == .critical ? .bad : .attention,
                errcode: trouble.errcode ?? trouble.cause?.errcode,
                summary: trouble.text(in: language),
                advice: trouble.advice(in: language),
                apps: apps.filter { named.contains($0.app) }.map(credential),
                appCount: ids.count
            )
        }
    }

    private func list(
        _ selection: Selection,
        of apps: [AppStatus]
    ) -> ([StatusDocument.Credential], StatusDocument.Listing) {
        let search = Array(selection.search.lowercased().utf8)
        func matches(_ app: AppStatus) -> Bool {
            let text = Array("\(app.app) \(name(app.app) ?? "")".lowercased().utf8)
            return text.indices.contains { text[$0...].starts(with: search) }
                || app.trouble?.errcode?.description == selection.search
        }
        let rank: (AppStatus) -> Int =
            switch selection.order {
            case "state": { StatusDocument.State.allCases.firstIndex(of: $0.state) ?? 0 }
            case "left": { Int($0.secondsLeft) }
            case "rotations": { -$0.rotationsToday }
            default: { _ in 0 }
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

    private func credential(_ app: AppStatus) -> StatusDocument.Credential {
        StatusDocument.Credential(
            appid: app.app.rawValue,
            name: name(app.app),
            line: app.line.name,
            well: app.isWell,
            state: app.state,
            version: app.version,
            fingerprint: app.fingerprint?.rawValue,
            secondsLeft: app.left?.wholeSeconds,
            lifeSeconds: app.life?.wholeSeconds,
            ageSeconds: app.age?.wholeSeconds,
            trouble: app.trouble.map { StatusDocument.Cause(errcode: $0.errcode, summary: $0.text(in: language)) },
            nextAttemptSeconds: app.nextAttempt?.wholeSeconds,
            rotationsToday: app.rotationsToday
        )
    }
}

extension AppStatus {
    var secondsLeft: Int64 { left?.wholeSeconds ?? 0 }

    var state: StatusDocument.State {
        guard let left, left > .zero else { return .missing }
        return trouble != nil ? .failing : isInDoubt ? .uncertain : .well
    }
}

extension Trouble {
    /// The trouble without what belongs to one call, or to one app of many.
    fileprivate func generalized(forManyApps: Bool) -> Trouble {
        var copy = self
        (copy["rid"], copy["cause"]) = (nil, cause.map { .trouble($0.generalized(forManyApps: forManyApps)) })
        // curl's English would fill the headline; the history has it.
        if code == "wechat-unreachable" { copy["detail"] = nil }
        if forManyApps { copy["appid"] = "APPID" }
        return copy
    }

    fileprivate func isLike(_ other: Trouble) -> Bool {
        code == other.code && self["token"] == other["token"] && self["node"] == other["node"]
            && cause?.code == other.cause?.code && cause?.errcode == other.cause?.errcode
    }
}
