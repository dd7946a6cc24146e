import KeeperConfiguration
import KeeperCore
import KeeperStore
import Localization
import WeChatAPI

/// Performs the core's I/O with the store, WeChat and other nodes.
struct ActionPerformer: Sendable {
    let store: any Store
    let weChat: WeChatAPI
    let peers: PeerClient
    let directory: CurrentDirectory
    let ownStatus: OwnStatus
    let alarms: NodeAlarms
    let schedule: Schedule
    let clock: NodeClock
    /// Throttled, because during a store outage a node may keep asking a dead leader for a whole day.
    let forwardLogger: ThrottledLogger

    /// Performs an action that needs I/O, and returns the event that completes it.
    func perform(_ action: Action, decidedAt start: Instant) async -> Event {
        switch action {
        case .send(let command):
            .replied(to: command, await send(command, before: start + schedule.commandTimeout))
        case .call(let call):
            .callCompleted(call.credentialID, await fetch(call))
        case .probe(let probe):
            // A repair may need a new connection. If the probe fails without one, the report waits for another node.
            .probeCompleted(probe.credentialID, await check(probe, on: probe.settlesReport ? .new : .shared))
        case .askForQuota(let probe):
            .quotaRequestEnded(probe.credentialID, await quota(asking: probe))
        case .forward(let forward):
            .forwarded(forward, await send(forward))
        case .requestStatus(let member):
            .statusRequestEnded(member.name, await peers.status(of: member))
        case .checkWeChat:
            .weChatChecked(await checkWeChat())
        case .checkAddress(let probe):
            .addressChecked(probe.credentialID.app, await check(probe, on: .forTest))
        case .respond, .note, .publish, .publishAll, .unpublish:
            preconditionFailure("this action needs no I/O")
        }
    }

    private func send(_ command: StoreCommand, before deadline: Instant) async -> Result<StoreReply, StoreError> {
        do {
            let reply = try await store.perform(addingShellState(to: command), before: clock.deadline(at: deadline))
            return .success(reply)
        } catch {
            return .failure(error)
        }
    }

    /// Fills in the tick's node details, which the core does not have.
    private func addingShellState(to command: StoreCommand) -> StoreCommand {
        guard case .tick(var tick) = command else { return command }
        tick.status = ownStatus.completing(tick.status)
        return .tick(tick)
    }

    private func checkWeChat() async -> FetchFailure? {
        let apps = directory.value.configuration.apps
        return await weChat.checkConnectivity(for: apps, before: .now + Schedule.weChatCheckTimeout)
    }

    private func fetch(_ call: Action.Call) async -> CallOutcome {
        guard let app = app(call.credentialID.app, expectingAccount: call.account) else {
            return .notSent(FetchFailure(.appRemoved))
        }
        return await weChat.fetch(app, call.kind, before: clock.deadline(at: call.deadline))
    }

    private func check(_ probe: Action.Probe, on connection: WeChatAPI.Connection) async -> ProbeOutcome {
        guard let app = app(probe.credentialID.app, expectingAccount: probe.account) else {
            return .inconclusive(FetchFailure(.appRemoved))
        }
        let outcome = await weChat.probe(app, probe.token, on: connection, before: clock.deadline(at: probe.deadline))
        alarms.recordCheck(outcome, of: app.id)
        return outcome
    }

    private func quota(asking probe: Action.Probe) async -> QuotaOutcome {
        guard let app = app(probe.credentialID.app, expectingAccount: probe.account) else { return .inconclusive }
        return await weChat.stableTokenQuota(of: app, probe.token, before: clock.deadline(at: probe.deadline))
    }

    /// The app as it is configured now, or nil if a reload has removed it or pointed it at another account.
    ///
    /// A reload can happen between the core's plan and the call, for example while the store records the call. If we
    /// then called the new account, its token would be stored under the old one, and nodes that have not reloaded would
    /// serve it. A probe would send the old account's token to the new account's server.
    private func app(_ id: AppID, expectingAccount plannedAccount: Fingerprint?) -> App? {
        guard let app = directory[id], let spec = app.spec else { return nil }
        let account = spec.account(fingerprint: \.fingerprint)
        return account == plannedAccount ? app : nil
    }

    private func send(_ forward: Forward) async -> RefreshResponse? {
        do {
            return try await peers.send(forward)
        } catch {
            if !Task.isCancelled, forward.request.reason != .nudge {
                forwardLogger.log(error)
            }
            return nil
        }
    }
}
