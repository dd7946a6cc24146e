internal import Foundation
internal import KeeperCore

/// The body of `GET /status`: the cluster as one node sees it.
///
/// Tokens appear as fingerprints only. Times are relative to the answer but for `startTime`, which is for people.
struct StatusDocument: Encodable {
    /// How the cluster is, in one sentence.
    let summary: String
    let level: Verdict.Level
    let node: Node
    let leader: String?
    let epoch: UInt64
    let ready: Bool
    let reasons: [String]
    let redis: String
    let redisCode: String?
    /// Why Redis refuses and what to do about it, in one sentence.
    let redisReason: String?
    let syncAgeMs: Int64?
    let stale: Bool
    /// What is left of the leader's lease, as this node has seen it.
    let leaseLeftMs: Int64?
    let nodes: [Member]
    /// Nodes that vanished within the last day without shutting down.
    let nodesMissing: [MissingMember]
    let apps: [App]
    let listing: Listing
    /// The first `mostAlarms`; only the leader has alarms about apps and missing nodes.
    let alarms: [AlarmEntry]
    let counters: Counters

    static let mostAlarms = 20

    /// The node that answers.
    struct Node: Encodable {
        let name: String
        let incarnation: String
        let address: String
        let role: String
        let leaseLeftMs: Int64?
        let uptimeSeconds: Int64
    }

    /// A node that was seen in Redis just now.
    struct Member: Encodable {
        let name: String
        let incarnation: String
        let address: String
        /// `fit` or `unfit`: whether it reaches WeChat, by its own word.
        let wechat: String
        let leader: Bool
        let lastSeenMs: Int64
        /// Whether it keeps other apps than the node that answers.
        let appsDiffer: Bool
        /// What is wrong with it, for a person; nil if nothing is.
        let trouble: String?
    }

    /// A node that is there no more.
    struct MissingMember: Encodable {
        let name: String
        let address: String
        let goneSeconds: Int64
    }

    /// Which of all tokens and tickets `apps` names.
    struct Listing: Encodable {
        /// How many there are.
        let total: Int
        /// How many of them were searched for.
        let found: Int
        let page: Int
        let pages: Int
        /// How many a page has at most.
        let limit: Int
    }

    /// One app.
    struct App: Encodable {
        let appid: String
        let line: String
        let well: Bool
        /// `well`, or what is wrong, for a person.
        let state: String
        let version: UInt64
        let epoch: UInt64
        let fingerprint: String?
        let secondsLeft: Int64?
        let lifeSeconds: Int64?
        let ageSeconds: Int64?
        let uncertain: Bool
        let trouble: Failure?
        let nextAttemptSeconds: Int64?
        let rotationsToday: Int
        let externalRotations: ExternalRotationCount?
    }

    /// Tokens that ended although no node of this cluster replaced them.
    struct ExternalRotationCount: Encodable {
        let count: Int
        let ageSeconds: Int64
    }

    /// Why the last attempt to fetch a token failed.
    struct Failure: Encodable {
        let errcode: Int?
        let summary: String
    }

    /// What the node has counted since it started; the first five are those of the system it replaces.
    struct Counters: Encodable {
        let startTime: String
        let timerRuns: Int
        /// The least that any token has left; nil while there is none.
        let secondsLeft: Int64?
        let refreshesDone: Int
        let refreshesFailed: Int
        let terms: Int
        let unknownCalls: Int
        let stalePublications: Int
        let externalRotations: Int
        let restorations: Int
        let refreshesAsked: Int
        let forwards: Int
        let renewalsFailed: Int
    }
}

extension StatusDocument {
    /// Shows `status` as it is at `date`, with the apps that are chosen.
    init(_ status: NodeStatus, _ measured: Measurements, _ choice: AppChoice = AppChoice(), at date: Date) {
        let health = status.health
        let verdict = Verdict(status)
        level = verdict.level
        summary = verdict.summary.english
        node = Node(
            name: status.me.name.rawValue, incarnation: String(status.me.incarnation, radix: 16),
            address: status.me.address, role: health.role.rawValue,
            leaseLeftMs: health.role == .leader ? health.leaseLeft?.milliseconds : nil,
            uptimeSeconds: status.uptime.wholeSeconds)
        leader = health.leader?.rawValue
        epoch = health.epoch
        ready = health.isReady
        reasons = health.reasonsNotReady.map(\.rawValue)
        redis = health.store
        redisCode = health.storeRefusal?.code
        redisReason = health.storeRefusal.map { "\($0.reason); \($0.remedy)" }
        syncAgeMs = health.syncAge?.milliseconds
        stale = health.isStale
        leaseLeftMs = health.leaseLeft?.milliseconds
        nodes = status.members.filter { !$0.isMissing }.map { Member($0, in: status) }
        nodesMissing = status.members.filter(\.isMissing).map { node in
            MissingMember(
                name: node.member.name.rawValue, address: node.member.address, goneSeconds: node.silence.wholeSeconds)
        }
        alarms = status.alarms.prefix(Self.mostAlarms).map { AlarmEntry(nil, $0) }
        let chosen = choice.page(of: status.apps)
        apps = chosen.apps.map(App.init)
        listing = chosen.listing
        counters = Counters(
            measured, startTime: date.addingTimeInterval(-status.uptime.inSeconds),
            secondsLeft: status.apps.lazy.compactMap(\.left).min()?.atLeastZero.wholeSeconds)
    }
}

extension StatusDocument.Member {
    fileprivate init(_ seen: SeenMember, in status: NodeStatus) {
        let member = seen.member
        self.init(
            name: member.name.rawValue, incarnation: String(member.incarnation, radix: 16), address: member.address,
            wechat: member.reachesWeChat ? "fit" : "unfit", leader: member.name == status.health.leader,
            lastSeenMs: status.lastSeen(seen).milliseconds, appsDiffer: seen.keepsOtherApps(than: status.me),
            trouble: seen.trouble(seenBy: status.me)?.cause.english)
    }
}

extension StatusDocument.App {
    fileprivate init(_ app: AppStatus) {
        self.init(
            appid: app.app.rawValue, line: app.line.name, well: app.isWell, state: app.words.english,
            version: app.version, epoch: app.epoch, fingerprint: app.fingerprint?.rawValue,
            secondsLeft: app.left.map { $0.atLeastZero.wholeSeconds }, lifeSeconds: app.life?.wholeSeconds,
            ageSeconds: app.age?.wholeSeconds, uncertain: app.isInDoubt,
            trouble: app.trouble.map { StatusDocument.Failure(errcode: $0.errcode, summary: $0.summary) },
            nextAttemptSeconds: app.nextAttempt.map { $0.atLeastZero.wholeSeconds },
            rotationsToday: app.rotationsToday,
            externalRotations: app.externalRotations.map {
                StatusDocument.ExternalRotationCount(count: $0.count, ageSeconds: $0.age.wholeSeconds)
            })
    }
}

extension StatusDocument.Counters {
    fileprivate init(_ measured: Measurements, startTime: Date, secondsLeft: Int64?) {
        self.init(
            startTime: startTime.formatted(.iso8601), timerRuns: measured.ticks.total, secondsLeft: secondsLeft,
            refreshesDone: measured.fetched.total, refreshesFailed: measured.failedFetches, terms: measured.terms.total,
            unknownCalls: measured.unknownCalls, stalePublications: measured.storedLate,
            externalRotations: measured.earlyDeaths, restorations: measured.restorations,
            refreshesAsked: measured.waits.total, forwards: measured.forwards.total,
            renewalsFailed: measured.failedTicks)
    }
}

extension NodeStatus {
    /// The time since a node's last known tick; without Redis, the list of nodes itself grows old.
    func lastSeen(_ node: SeenMember) -> Duration {
        node.silence + (health.isStoreReachable ? .zero : health.syncAge ?? .zero)
    }
}
