internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore
internal import Logging

/// What operators may do: `POST /operate/refresh`, `/operate/step-down` and `/operate/reload`, logged with who asked.
struct OperateEndpoints: Sendable {
    let provider: any CredentialProvider
    let reconfiguring: any Reconfiguring
    let logger: Logger

    /// Replaces a token although it may be good.
    func refresh(_ request: ClientRequest, _ asked: RefreshFields) async throws -> Response {
        let app = try request.app(named: asked.appid)
        logger.notice(
            "an operator asks for a new token",
            metadata: ["client.id": "\(request.client.id)", "app.id": "\(app)"])
        remember("asked for a new token", by: request, about: app, at: .now)
        let (reading, refreshed, _) = try await provider.refresh(app, .order, for: request)
        var body = JSONBytes()
        body.write("appid", app.rawValue)
        if request.client.scopes.contains(.read) { body.write("access_token", reading.credential.token.secret) }
        body.write("fingerprint", reading.credential.fingerprint.rawValue)
        body.write("expires_in", reading.expiresIn)
        body.write("refreshed", refreshed)
        return Response(json: body.closed(), epoch: reading.credential.epoch)
    }

    /// Gives up the lease, and answers when another node leads.
    func stepDown(_ request: ClientRequest) async throws -> Response {
        logger.notice("an operator asks this node to step down", metadata: ["client.id": "\(request.client.id)"])
        let start = ContinuousClock.now
        switch await provider.stepDown() {
        case .notLeader(let leader, let epoch):
            let advice = leader.map { "; \($0.name) does, ask it" } ?? " and knows of no leader"
            let body = NotLeader(
                errmsg: "this node does not lead\(advice)", leader: leader?.name.rawValue, address: leader?.address,
                epoch: leader == nil ? nil : epoch)
            return try Response(encoding: body, status: .misdirectedRequest)
        case .noPeer:
            throw RequestFailure(.conflict, "no other node could take over")
        case .timedOut:
            remember("asked this node to step down", by: request, at: start)
            throw RequestFailure(.gatewayTimeout, "this node has stepped down, but no other node has taken over")
        case .handedOver(let leader, let epoch, let gap):
            remember("asked this node to step down", by: request, at: start)
            let took = ContinuousClock.now - start
            return try Response(
                encoding: HandedOver(
                    leader: leader.rawValue, epoch: epoch, gapMs: gap.milliseconds, tookMs: took.milliseconds))
        }
    }

    /// Has this node read its configuration again.
    ///
    /// A mistake in it changes nothing, and all are told.
    func reload(_ request: ClientRequest) async throws -> Response {
        logger.notice("an operator has the configuration read again", metadata: ["client.id": "\(request.client.id)"])
        do {
            let reload = try await reconfiguring.reload()
            return try Response(
                encoding: Reloaded(
                    added: reload.added.map(\.rawValue), removed: reload.removed.map(\.rawValue),
                    changed: reload.changed.map(\.rawValue), apps: reload.appCount, clients: reload.clientCount,
                    needsRestart: reload.needsRestart))
        } catch let refusal as ReloadRefusal {
            return try Response(encoding: NotReloaded(problems: refusal.problems), status: .unprocessableContent)
        }
    }

    /// Adds an order to the history; `deed` follows the client's name in a sentence.
    private func remember(
        _ deed: String, by request: ClientRequest, about app: AppID? = nil, at moment: ContinuousClock.Instant
    ) {
        var order = AuditRecord("order", .done)
        (order.client, order.app, order.why) = (request.client.id, app, "\(request.client.id) \(deed)")
        provider.note(order, at: moment)
    }

    private struct HandedOver: Encodable {
        let leader: String
        let epoch: Epoch
        /// How long nobody led.
        let gapMs: Int64
        let tookMs: Int64
    }

    private struct NotLeader: Encodable {
        let errcode = 421
        let errmsg: String
        let leader: String?
        let address: String?
        let epoch: Epoch?
    }

    private struct Reloaded: Encodable {
        let added: [String]
        let removed: [String]
        let changed: [String]
        let apps: Int
        let clients: Int
        let needsRestart: [String]
    }

    private struct NotReloaded: Encodable {
        let errcode = 422
        let errmsg = "the configuration has mistakes, so nothing was changed"
        let problems: [String]
    }
}
