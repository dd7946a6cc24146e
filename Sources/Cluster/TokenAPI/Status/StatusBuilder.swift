import Alarms
import Basics
import FoundationEssentials
import HTTPServer
import KeeperConfiguration
import KeeperCore
import KeeperNode
import KeeperRegistry
import Localization
import Storage
import WeChatAPI

/// Builds the status document from a snapshot.
///
/// The cost is linear in the number of apps.
struct StatusBuilder {
    /// Alarms that differ only in their app are shown as one problem.
    private struct Finding: Hashable {
        let message: Message
        let subject: String?
    }

    private static let maxProblems = 20
    private static let maxAppsPerProblem = 5

    private let alarms: [Alarm]
    private let snapshot: Snapshot
    private let members: [ClusterMember]
    private let status: NodeOverview
    private let language: Language
    private let isConfined: Bool
    private let addressee: Addressee
    private let registryState: Registrar.State
    private let directory: Directory
    private let keyring: Keyring
    private let rotation: SecondarySecretStatus?
    /// Every token and ticket in scope, and a placeholder for each app that has none, sorted by id.
    private let rows: [CredentialStatus]

    init(
        node: any NodeView,
        diagnostics: any Diagnostics,
        keyring: Keyring,
        scope: Scope,
        addressee: Addressee,
        language: Language
    ) {
        self.addressee = addressee
        self.language = language
        isConfined = !scope.isEverything
        snapshot = node.snapshot
        alarms = diagnostics.alarms(in: snapshot).visible.limited(to: scope)
        var members = snapshot.node.view.members
        // The view has only the core's part of this node's own status.
        let me = node.me
        if let index = members.firstIndex(where: { $0.status.incarnation == me.incarnation }) {
            members[index].status = me
        }
        self.members = members
        registryState = node.registryState
        self.keyring = keyring
        rotation = node.secondarySecretStatus
        directory = registryState.directory
        status = snapshot.status(at: node.now)

        let appsWithoutToken = directory.configuration.apps.filter { !$0.hasToken }
        let placeholders = appsWithoutToken.map { CredentialStatus(placeholderFor: $0.id) }
        rows = (status.credentials + placeholders).filter { scope.includes($0.id.app) }.sorted { $0.id < $1.id }
    }

    func document(
        listing selection: CredentialSelection,
        readCount: Int,
        measurements: NodeMetrics,
        for client: Client
    ) -> StatusDocument {
        let health = status.health
        let findings = alarms.grouped { Finding(message: $0.message, subject: $0.subject.name) }
        let problems = findings.prefix(Self.maxProblems).map(problem)
        let alarmed = Set(alarms.compactMap(\.credentialID))
        let page = selection.page(of: rows, alarmed: alarmed, appName: directory.appName)

        return StatusDocument(
            level: problems.first?.level ?? .healthy,
            summary: problems.first?.summary ?? Message.allHealthy.text(in: language),
            problems: problems,
            cluster: directory.configuration.cluster?.name,
            node: respondingNode,
            leader: health.leader?.rawValue,
            epoch: health.epoch,
            leaseLeftMs: health.leaseLeft?.milliseconds,
            ready: health.isReady,
            reasons: health.reasonsNotReady.map(\.rawValue),
            faults: health.faults,
            redis: RedisState(health, isSingleNode: snapshot.isSingleNode),
            syncAgeMs: health.syncAge?.milliseconds,
            stale: health.isStale,
            nodes: members.filter { $0.state == .up }.map(peer),
            nodesMissing: members.filter { $0.state != .up }.map(peer),
            counters: counters(readCount: readCount, measurements: measurements),
            apps: page.credentials.map(credential),
            listing: page.listing,
            hasWebhook: directory.configuration.alarms != nil,
            client: client.id,
            clientApps: client.apps?.map(\.rawValue).sorted(),
            isConfined: isConfined,
            canOperate: client.can(.operate),
            canAdmin: client.can(.admin),
            acceptsChanges: registryState.acceptsChanges,
            acceptsRevocations: registryState.acceptsRevocations,
            notes: notes.map { $0.sentence(in: language) },
            watchSeconds: snapshot.node.stretchedWatch?.wholeSeconds,
            secondarySecret: rotation.map { SecondarySecretDocument($0, in: language) }
        )
    }

    private var notes: [Message] {
        var notes: [Message] = []
        let running = members.filter { $0.state == .up }.map(\.status)
        let unproven = running.filter { $0.fetchedAt == nil }.map(\.name)
        if !isConfined, running.count > 1, !unproven.isEmpty, !status.credentials.isEmpty {
            notes.append(.neverFetched(nodes: unproven))
        }
        if let interval = snapshot.node.stretchedWatch {
            notes.append(.watchStretched(to: interval))
        }
        return notes
    }

    private var respondingNode: StatusDocument.RespondingNode {
        StatusDocument.RespondingNode(
            name: status.health.node.rawValue,
            address: status.me.address,
            role: status.health.role.rawValue,
            uptimeSeconds: status.uptime.wholeSeconds
        )
    }

    private func problem(from alarms: [Alarm]) -> StatusDocument.Problem {
        let message = addressee.adaptAdvice(of: alarms[0].message)
        let ids = alarms.compactMap(\.credentialID)
        let shownIDs = Set(ids.prefix(Self.maxAppsPerProblem))
        return StatusDocument.Problem(
            code: message.code,
            level: message.severity == .critical ? .critical : .warning,
            subject: alarms[0].subject.name,
            errcode: message.errcode,
            summary: message.text(in: language),
            advice: message.advice(in: language),
            apps: rows.filter { shownIDs.contains($0.id) }.map(credential),
            appCount: ids.count
        )
    }

    private func peer(from seen: ClusterMember) -> StatusDocument.Peer {
        let member = seen.status
        let leader = status.health.leader ?? snapshot.node.view.leaderNamedByPeers?.name
        return StatusDocument.Peer(
            name: member.name.rawValue,
            address: member.address,
            state: seen.state,
            crashed: seen.hasCrashed,
            crashes: seen.crashAges.count,
            unqueuedEvents: seen.unqueuedEvents,
            leader: seen.state == .up && member.name == leader,
            lastSeenMs: seen.silence.milliseconds,
            ready: member.isReady,
            faults: member.faults,
            unreachable: member.unreachablePeers,
            version: member.version,
            configuration: member.inventoryDigest.map { keyring.label(forHash: $0.rawValue) },
            startedAt: member.startedAt.map(timeText),
            reloadedAt: member.reloadedAt.map(timeText),
            fetchedAt: member.fetchedAt.map(timeText),
            accounts: member.accountsDigest.map { keyring.label(forHash: $0.rawValue) }
        )
    }

    private func timeText(since1970 time: Instant) -> String {
        Date(timeIntervalSince1970: time.sinceOrigin / .seconds(1)).rfc3339()
    }

    private func counters(readCount: Int, measurements: NodeMetrics) -> StatusDocument.Counters {
        let tokens = rows.filter { !$0.tokenType.isTicket }
        let fetched = tokens.filter { directory.app(id: $0.id.app.rawValue)?.hasToken != false }
        return StatusDocument.Counters(
            apps: tokens.count,
            unhealthyApps: Set(rows.filter { !$0.isHealthy }.map(\.id.app)).count,
            secondsLeft: fetched.map(\.secondsLeft).min(),
            reads: readCount,
            fetchesSucceeded: measurements.fetches.total,
            fetchesFailed: measurements.failedFetches
        )
    }

    private func credential(from credential: CredentialStatus) -> StatusDocument.Credential {
        let lastFailure = credential.lastFailure.map {
            StatusDocument.Cause(code: $0.message.code, errcode: $0.errcode, summary: $0.message.text(in: language))
        }
        let app = directory.app(id: credential.id.app.rawValue)
        return StatusDocument.Credential(
            appid: credential.id.description,
            name: directory.appName(of: credential.id),
            kind: app?.kind.rawValue,
            source: registryState.registry.source(of: .app(credential.id.app)),
            tokenType: app?.hasToken == false ? App.API.withoutToken.rawValue : credential.tokenType.name,
            isHealthy: credential.isHealthy,
            state: credential.state,
            version: credential.version,
            fingerprint: credential.fingerprint?.rawValue,
            cause: credential.cause?.rawValue,
            secondsLeft: credential.left?.wholeSeconds,
            lifetimeSeconds: credential.lifetime?.wholeSeconds,
            ageSeconds: credential.age?.wholeSeconds,
            lastFailure: lastFailure,
            nextAttemptSeconds: credential.nextAttempt?.wholeSeconds,
            rotationsToday: credential.rotationsToday
        )
    }
}
