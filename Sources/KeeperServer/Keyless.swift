import Basics
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperMessages
import NIOCore

/// Calls that name no client: those with a user's token, and those to a group robot.
///
/// An SDK whose host was changed sends them here too. We are no open relay, so only the addresses of clients get them
/// passed on. Everybody else is sent to WeChat, where these calls need nothing of ours.
extension KeeperServer {
    func passOnWithoutKey(
        _ request: Request,
        to path: WeChatPath,
        at server: WeChatPath.Server,
        needing right: Client.Right,
        _ context: ServerContext
    ) async throws(Failure) -> Response {
        let call = try Call(keyless: request, to: path, at: server, context.access)
        guard isFromClient(request, with: right, context) else {
            return redirect(call, to: server, lacking: right, context)
        }
        guard gatewayState.keylessCalls.admits(context.address) else {
            let message = Message.keylessRateLimited(address: context.address)
            throw Failure(.tooManyRequests, message, retryAfter: .seconds(2))
        }
        let place = try gatewayState.keylessPlaces.take(for: context.address.description)
        context.acceptBody()
        let sent = try await send(call, Upload(request.body, length: call.length), with: nil)
        return Response(relaying: sent.response, sent.rest, holding: place, on: context.channel.eventLoop)
    }

    /// A proxy or a browser inside the network lends its address to strangers, so their requests do not count.
    private func isFromClient(_ request: Request, with right: Client.Right, _ context: ServerContext) -> Bool {
        let forwardedFor = request.header("X-Forwarded-For")
        let source = context.access.source(of: context.channel, forwardedFor: forwardedFor)
        let forwarded = request.header("Forwarded")
        // We take the address from neither of these two.
        let hasUnreadOrigin = forwardedFor == nil && (forwarded != nil || request.header("X-Real-IP") != nil)
        // The supplied load balancers say so when they overwrite another proxy's `X-Forwarded-For`.
        let hasLostOrigin = forwarded?.hasSameBytes(as: "for=unknown") == true
        guard !source.isUntrustedProxy, !hasUnreadOrigin, !hasLostOrigin, !request.mayBeCrossSite else { return false }
        return context.access.hasClient(at: source.address, with: right)
    }

    /// The body is for programs that do not follow redirects.
    private func redirect(
        _ call: Call,
        to server: WeChatPath.Server,
        lacking right: Client.Right,
        _ context: ServerContext
    ) -> Response {
        let message = Message.keylessRedirected(address: context.address, right: right.rawValue)
        warn(message)
        let wechat = context.access.configuration.wechat
        let base = try? HTTPURL(server == .weCom ? wechat.wecomURL : wechat.baseURL)
        var response = Failure(.temporaryRedirect, message, errcode: 48_001).response(in: context.language)
        response.headers[.location] = base.map { call.url(at: $0, token: nil).text }
        return response
    }
}
