import Alarms
import Basics
import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperNode
import Storage

/// Handles operator actions and records each requester in the history.
struct OperateController: Sendable {
    private struct Refreshed: Encodable {
        let appid: AppID
        let name: String?
        /// Set only for a client with the `read` permission, and never for a console session.
        let accessToken: String?
        let fingerprint: Fingerprint
        let expiresIn: Int64
        let refreshed: Bool
    }

    private struct HandedOver: Encodable {
        let leader: NodeName
        let epoch: Epoch
        let gapMs: Int64
        let tookMs: Int64
    }

    private struct Removed: Encodable {
        let node: NodeName
        let unqueuedEvents: Int
    }

    private struct TestSent: Encodable {
        let node: NodeName
        let response: String
    }

    private static let maxNameBytes = 256

    let node: any NodeAPI
    let tokens: Tokens
    let limiter: RateLimiter
    let slots: Slots

    /// `POST /operate/refresh`: replaces a token even if it still works.
    func forceRefresh(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let client = try context.requireClient()
        let body = try await request.collectJSON(members: ["appid"])
        let app = try context.app(named: body["appid"])
        try app.requireToken()
        try limiter.admit(client, .reads)

        let slot = try context.keepConnectionOpen(in: slots)
        defer { extendLifetime(slot) }
        node.recordForcedRefresh(of: app.id, by: client.id)
        let result = try await tokens.refresh(app, because: .forced)
        let credential = result.reading.credential
        let mayReadToken = client.can(.read) && request.headers.contains(.authorization)
        let refreshed = Refreshed(
            appid: app.id,
            name: app.customName,
            accessToken: mayReadToken ? credential.token.secret : nil,
            fingerprint: credential.fingerprint,
            expiresIn: result.reading.expiresIn,
            refreshed: result.wasRefreshed
        )
        return Response(json: refreshed)
    }

    /// `POST /operate/step-down`: responds once another node is the leader.
    func stepDown(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let client = try context.requireClient()
        let slot = try context.keepConnectionOpen(in: slots)
        defer { extendLifetime(slot) }
        let start = node.now

        switch try await requestLeaderStepDown(for: client) {
        case .handedOver(let leader, let epoch, let gap):
            let took = node.now - start
            return Response(
                json: HandedOver(leader: leader, epoch: epoch, gapMs: gap.milliseconds, tookMs: took.milliseconds)
            )
        case .notLeader(let leader?):
            throw APIError(.conflict, .stepDownLeaderChanged(to: leader.name))
        case .notLeader(nil):
            throw APIError(.serviceUnavailable, .stepDownNoLeader)
        case .noPeer:
            throw APIError(.conflict, .stepDownNoPeer)
        case .timedOut:
            throw APIError(.gatewayTimeout, .stepDownTimedOut)
        }
    }

    /// `POST /operate/remove-node`: removes a member that is not running.
    func removeNode(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        let client = try context.requireClient()
        let body = try await request.collectJSON(members: ["node", "force"])
        let name = NodeName(try body.require("node", maxBytes: Self.maxNameBytes))
        let isForced = try body.flag("force")
        let slot = try context.keepConnectionOpen(in: slots)
        defer { extendLifetime(slot) }

        do {
            let removed = try await node.removeMember(name, isForced: isForced, for: client.id)
            return Response(json: Removed(node: name, unqueuedEvents: removed.unqueuedEvents))
        } catch {
            switch error {
            case .unknown: throw APIError(.notFound, .unknownMember(name, members: node.view.members.map(\.name)))
            case .running: throw APIError(.conflict, .memberRunning(name))
            case .holdsEvents(let count): throw APIError(.conflict, .memberHoldsEvents(name, count: count))
            case .storeFailed(let cause): throw APIError(.serviceUnavailable, .removalUnconfirmed(cause: cause.message))
            }
        }
    }

    /// `POST /operate/alarm-test`: posts a message to this node's webhook, and returns the webhook's response.
    func testAlarm(_ request: Request, context: RouteContext) async throws(APIError) -> Response {
        try limiter.admit(context.requireClient(), .reports)
        let slot = try context.keepConnectionOpen(in: slots)
        defer { extendLifetime(slot) }

        guard let delivery = await node.sendTestAlarm() else { throw APIError(.conflict, .noWebhook) }
        guard delivery.isDelivered else { throw APIError(.badGateway, .webhookFailed(error: delivery.response)) }
        return Response(json: TestSent(node: node.state.me.name, response: delivery.response))
    }

    /// Asks this node to step down, or forwards the request if another node is the leader.
    ///
    /// The request is forwarded only once. If leadership has just moved again, the operator did not mean the new
    /// leader, so we leave it alone.
    private func requestLeaderStepDown(for client: Client) async throws(APIError) -> StepDownOutcome {
        let outcome = await node.stepDown(for: client.id)
        guard case .notLeader(let leader?) = outcome else { return outcome }
        do {
            return try await node.askToStepDown(leader, for: client.id)
        } catch {
            throw APIError(.badGateway, .stepDownNoResponse(cause: error))
        }
    }
}
