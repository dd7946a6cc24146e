import Alarms
import KeeperConfiguration
import KeeperCore
import KeeperNode
import TestSupport
import Testing
import WeChatSimulator

@testable import NodeFixtures

/// A running node in a `TestCluster`.
struct TestNode {
    struct Replacement {
        let old: Credential
        let new: Credential
    }

    let service: NodeService
    let store: SpyStore
    let log: LogRecorder
    let task: Task<Void, Never>

    var parts: NodeParts { service.parts }
    var status: NodeOverview { parts.view.snapshot.status(at: parts.view.now) }
    var alarmKinds: [ClusterAlarm.Kind] {
        parts.diagnostics.alarms(in: parts.view.snapshot).local.compactMap { ClusterAlarm.Kind(rawValue: $0.kind) }
    }

    /// The credential that the node currently serves.
    func credential(_ id: CredentialID = shopToken) -> Credential? {
        guard case .token(let reading) = parts.tokens.read(id) else { return nil }
        return reading.credential
    }

    @discardableResult
    func waitForCredential(_ id: CredentialID = shopToken) async throws -> Credential {
        try await eventually("a credential for \(id)") { credential(id) != nil }
        return try #require(credential(id))
    }

    @discardableResult
    func waitForHistory(where isComplete: (History) -> Bool) async throws -> History {
        try await eventually("the history") {
            isComplete(await parts.diagnostics.history(matching: HistoryQuery(limit: 50, scope: .everything)))
        }
        return await parts.diagnostics.history(matching: HistoryQuery(limit: 50, scope: .everything))
    }

    /// Revokes the token and reports it, again only if the report times out on a busy machine.
    func replaceToken(at weChat: SimulatorServer) async throws -> Replacement {
        let old = try await waitForCredential()
        weChat.revoke(shop.rawValue)

        var new = old
        try await eventually("another token") {
            guard case .token(let grant) = await report(old.fingerprint) else { return false }
            new = grant.credential
            return true
        }
        try #require(new.token != old.token)
        return Replacement(old: old, new: new)
    }

    func report(_ token: Fingerprint = Fingerprint("unknown"), of app: AppID = shop) async -> RefreshResponse {
        await parts.tokens.refresh(RefreshRequest(app: app, reason: .report(token)), isForwarded: false)
    }

    func reload(apps: [App]) async {
        var configuration = parts.view.directory.value.configuration
        configuration.apps = apps
        await service.reload(configuration)
    }

    /// Returns the number of log lines that contain `text`.
    func logCount(_ text: String) -> Int {
        log.lines.count { $0.contains(text) }
    }

    func stop() async {
        service.stop()
        await task.value
    }
}
