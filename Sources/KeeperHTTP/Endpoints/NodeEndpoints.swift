internal import HTTPTypes
internal import Hummingbird
internal import KeeperCore
internal import NIOCore

/// `POST /internal/refresh`: the leader's side of `HTTPForwarder`.
struct NodeEndpoints: Sendable {
    let provider: any CredentialProvider
    let secret: ClusterSecret
    let replays: ReplayGuard
    let log: RateLimitedLog

    /// The sender only believes the sealed body; the status is for the audit and the metrics.
    func refresh(_ request: Request, on channel: any Channel, _ footprint: Footprint?) async throws -> Response {
        guard request.method == .post, let body = try? await request.wholeBody(from: channel),
            let message: ForwardMessage = secret.open(Array(body.readableBytesView), as: .request)
        else {
            log.warn("rejected a request to \(ForwardMessage.path): it is not sealed with this cluster's secret")
            throw RequestFailure(.unauthorized, "this path is only for the nodes of the cluster")
        }
        func response(_ status: HTTPResponse.Status, _ reply: ForwardReply) throws -> Response {
            let sealed = try ByteBuffer(bytes: secret.seal(reply, as: .reply(to: message.nonce)))
            return Response(
                status: status, headers: [.contentType: "application/octet-stream"], body: .init(byteBuffer: sealed))
        }
        if let objection = replays.objection(to: message) { return try response(.unauthorized, objection) }
        let asked = message.request
        if let trace = asked.trace.flatMap({ TraceID($0) }) {
            footprint?.note { ($0.record.request, $0.record.peer) = (trace, trace.node) }
        }
        let answer = try await provider.refresh(asked.app, asked.reason, isForwarded: true, on: channel, footprint)
        return try response(answer.failure?.status ?? .ok, .answer(answer))
    }
}
