import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import KeeperMessages
import KeeperNode

/// Operators' orders; the history records who gave them.
extension KeeperServer {
    /// `POST /operate/refresh`: replaces a token even if it still works.
    func orderRefresh(_ request: Request, _ context: ServerContext) async throws -> Response {
        struct Body: Encodable {
            let appid: AppID, name: String?, accessToken: String?, fingerprint: Fingerprint
            let expiresIn: Int64, refreshed: Bool
        }
        let app = try await context.app(named: request.jsonFields(["appid"])["appid"]).id
        if let client = context.client { try admit(client, .reads) }
        provider.noteOrder(by: context.client?.id ?? "", app: app)
        let (reading, refreshed, _) = try await refresh(app, .order, context)
        let token = context.client?.can(.read) == true ? reading.credential.token.secret : nil
        return Response(
            json: Body(
                appid: app,
                name: context.name(of: app),
                accessToken: token,
                fingerprint: reading.credential.fingerprint,
                expiresIn: reading.expiresIn,
                refreshed: refreshed
            )
        )
    }

    /// `POST /operate/step-down`: answers once another node leads.
    func stepDown(_ request: Request, _ context: ServerContext) async throws -> Response {
        struct HandedOver: Encodable { let leader: NodeName, epoch: Epoch, gapMs: Int64, tookMs: Int64 }
        struct NotLeader: Encodable {
            let errcode = 421, errmsg: String, leader: NodeName?, address: String?, epoch: Epoch
        }

        let (state, start) = (provider.state, provider.now)
        if state.isLeader(at: start), !state.peers.isEmpty {
            provider.noteOrder(by: context.client?.id ?? "", app: nil)
        }
        switch await provider.stepDown() {
        case .handedOver(let leader, let epoch, let gap):
            let took = provider.now - start
            return Response(
                json: HandedOver(leader: leader, epoch: epoch, gapMs: gap.milliseconds, tookMs: took.milliseconds)
            )
        case .notLeader(let leader, let epoch):
            let message = Message.stepDownNotLeader(leader: leader)
            let body = NotLeader(
                errmsg: message.sentence(in: context.language),
                leader: leader?.name,
                address: leader?.address,
                epoch: epoch
            )
            return Response(json: body, status: .misdirectedRequest)
        case .noPeer: throw Failure(.conflict, .stepDownNoPeer)
        case .timedOut: throw Failure(.gatewayTimeout, .stepDownTimedOut)
        }
    }
}
