import Basics
import KeeperConfiguration
package import KeeperCore
package import KeeperRegistry
import Threads
import WeChatAPI

/// The result of a committed change, as reported to the administrator.
package struct ChangeReceipt: Sendable {
    package let commit: Registrar.Commit
    /// The members that have not confirmed the change.
    ///
    /// They apply it as soon as they reach the store or a peer that has it.
    package var pending: [NodeName] = []
    /// After a revocation, the members whose file gives the client a key that this node does not know.
    package var withOtherKeys: [NodeName] = []
}

/// Applies a change to the cluster: tests its secret, commits, records the author, and waits for the other nodes.
struct ChangeCoordinator: DirectoryEditor {
    /// A little longer than a peer tries to catch up.
    private static let peerTimeout = Duration.seconds(3)
    /// Limits the connections that a change opens, because the roster may list many nodes that are long gone.
    ///
    /// The nodes that we do not ask count as pending.
    private static let maxAbsentMembersToAsk = 8

    let registrar: Registrar
    let weChat: WeChatAPI
    let weChatTimeout: Duration
    let peers: PeerClient
    let puller: PeerPuller
    let table: ReadTable
    let inbox: LoopInbox
    let reporter: Reporter
    let members: MemberMonitor
    let clock: NodeClock

    func make(_ request: ChangeRequest) async throws(ChangeRejection) -> ChangeReceipt {
        var request = request
        if registrar.state.storeError != nil {
            await puller.pullFromPeers()
        }
        if case .putApp(_, let patch) = request.action {
            try await verifySecret(for: request, isSupplied: patch.members["secret"] != nil)
        }

        request.node = table.node.me.name.rawValue
        request.atMs = members.storeTime.sinceOrigin.milliseconds
        do {
            let commit = try await registrar.commit(request)
            for record in commit.change.records {
                reporter.logAuditLine(record)
            }
            return await awaitConfirmations(of: commit)
        } catch {
            if case .unconfirmed(let summary) = error {
                reporter.logAuditLine(request.record(of: summary, isConfirmed: false))
            }
            throw error
        }
    }

    func end(_ session: ConsoleSession) async -> [NodeName] {
        guard let header = await registrar.end(session) else { return table.node.view.members.map(\.name) }
        return await confirmations(of: header, revoking: nil).members(that: .pending)
    }

    func catchUp(with header: RegistryEntry.Header, from sender: NodeName) async -> Bool {
        await puller.catchUp(with: header, from: sender)
    }

    /// Tests the app's secret against WeChat if the request supplies one, changes the corpid, or enables tokens.
    ///
    /// A wrong secret would stop the app's renewals, and that might go unnoticed until its token expires.
    /// Even an unchanged secret can be wrong, because it may have been reset at WeChat.
    private func verifySecret(for request: ChangeRequest, isSupplied: Bool) async throws(ChangeRejection) {
        guard let app = try await registrar.preview(request).app else { return }
        let previous = registrar.state.directory.app(id: app.id.rawValue)
        let hasSameSecret = app.secret == previous?.secret && app.corporation == previous?.corporation
        let gainsToken = app.hasToken && previous?.hasToken == false
        let isUnchanged = hasSameSecret && !gainsToken
        if isUnchanged, !isSupplied { return }

        // A script that repeats its request must still succeed while WeChat is unreachable.
        let maySaveUnverified = isUnchanged || request.isForced
        switch await weChat.verifySecret(of: app, before: .now + weChatTimeout) {
        case .accepted, .noObjection:
            return
        case .rejected(let failure):
            throw .secretRejected(failure)
        case .unverifiable(let failure):
            guard maySaveUnverified else { throw .secretUnverifiable(failure) }
        case .inconclusive(let failure):
            guard maySaveUnverified else { throw .secretUnchecked(failure) }
        }
    }

    /// Asks the other members to apply the change, and lists those that do not confirm it.
    private func awaitConfirmations(of commit: Registrar.Commit) async -> ChangeReceipt {
        guard let header = commit.change.entries.last?.header else { return ChangeReceipt(commit: commit) }

        var revokedClient: String?
        if case .revokedClient(let id) = commit.change.summary {
            revokedClient = id
        }
        let replies = await confirmations(of: header, revoking: revokedClient)
        return ChangeReceipt(
            commit: commit,
            pending: replies.members(that: .pending),
            withOtherKeys: replies.members(that: .hasOtherKey)
        )
    }

    private func confirmations(
        of header: RegistryEntry.Header,
        revoking client: String?
    ) async -> [NodeName: Confirmation] {
        // We need not ask a node that starts after this, because it catches up before it listens.
        if registrar.state.storeError == nil {
            await inbox.refreshPeers(now: clock.now)
        }
        let view = table.node.view
        // An absent member may have started again, so ask those that were seen last too.
        let absent = view.members.filter { $0.state != .up }.sorted { $0.silence < $1.silence }
        let asked = view.peers + absent.prefix(Self.maxAbsentMembersToAsk)

        return await withTaskGroup(of: (NodeName, Confirmation?).self) { group in
            for other in asked {
                group.addTask {
                    let confirmation = await withTimeout(Self.peerTimeout) {
                        await ask(other.status, toApply: header, revoking: client)
                    }
                    return (other.name, confirmation)
                }
            }

            var confirmations = Dictionary(uniqueKeysWithValues: absent.map { ($0.name, Confirmation.pending) })
            for await (name, confirmation) in group {
                confirmations[name] = confirmation ?? .pending
            }
            return confirmations
        }
    }

    private func ask(
        _ other: NodeStatus,
        toApply header: RegistryEntry.Header,
        revoking client: String?
    ) async -> Confirmation {
        let me = table.node.me.name
        guard await peers.hasApplied(header, from: me, at: other, timeout: Self.peerTimeout) else { return .pending }
        guard let client else { return .confirmed }

        guard let hasKey = await peers.hasValidKey(of: client, at: other, timeout: Self.peerTimeout) else {
            return .pending
        }
        return hasKey ? .hasOtherKey : .confirmed
    }
}

private enum Confirmation {
    case confirmed, pending, hasOtherKey
}

extension [NodeName: Confirmation] {
    fileprivate func members(that confirmation: Confirmation) -> [NodeName] {
        filter { $0.value == confirmation }.keys.sorted()
    }
}
