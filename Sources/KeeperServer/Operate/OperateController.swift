import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages
import KeeperNode

/// What operators can make a node do; the history records who did.
struct OperateController: Sendable {
    private struct Refreshed: Encodable {
        let appid: AppID
        let name: String?
        /// Only for a client that can `read`.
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

    private struct NotLeader: Encodable {
        let errcode = HTTPResponse.Status.misdirectedRequest.code
        let errmsg: String
        let leader: NodeName?
        let address: String?
        let epoch: Epoch
    }

    let provider: any Provider
    let tokens: Tokens
    let limiter: RateLimiter

    /// `POST /operate/refresh`: replaces a token even if it still works.
    func forceRefresh(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let client = try context.requireClient()
        let body = try await request.collectJSON(members: ["appid"])
        let app = try context.app(named: body["appid"])
        try limiter.admit(client, .reads)

        try context.requester.connection.keepOpen()
        provider.noteForcedRefresh(of: app.id, by: client.id)
        let result = try await tokens.refresh(app, because: .forced, for: client, from: context.requester)
        let credential = result.reading.credential
        let refreshed = Refreshed(
            appid: app.id,
            name: app.nameBesidesID,
            accessToken: client.can(.read) ? credential.token.secret : nil,
            fingerprint: credential.fingerprint,
            expiresIn: result.reading.expiresIn,
            refreshed: result.wasRefreshed
        )
        return Response(json: refreshed)
    }

    /// `POST /operate/step-down`: answers once another node leads.
    func stepDown(_ request: Request, context: RouteContext) async throws(Failure) -> Response {
        let client = try context.requireClient()
        try context.requester.connection.keepOpen()
        let start = provider.now
        let state = provider.state
        if state.isLeader(at: start), !state.peers.isEmpty {
            provider.noteStepDownRequest(by: client.id)
        }

        switch await provider.stepDown() {
        case .handedOver(let leader, let epoch, let gap):
            let took = provider.now - start
            return Response(
                json: HandedOver(leader: leader, epoch: epoch, gapMs: gap.milliseconds, tookMs: took.milliseconds)
            )
        case .notLeader(let leader, let epoch):
            let errmsg = Message.stepDownNotLeader(leader: leader).sentence(in: request.language)
            let body = NotLeader(errmsg: errmsg, leader: leader?.name, address: leader?.address, epoch: epoch)
            return Response(json: body, status: .misdirectedRequest)
        case .noPeer:
            throw Failure(.conflict, .stepDownNoPeer)
        case .timedOut:
            throw Failure(.gatewayTimeout, .stepDownTimedOut)
        }
    }
}
