internal import HTTPTypes
internal import KeeperCore
internal import NIOCore

extension CredentialProvider {
    /// Asks for another token for as long as the caller stays connected, and notes the outcome for the audit.
    func refresh(
        _ app: AppID, _ reason: RefreshRequest.Reason, isForwarded: Bool = false, on channel: any Channel,
        _ footprint: Footprint?
    ) async throws -> RefreshAnswer {
        footprint?.note { known in
            known.isDeed = true
            known.record.app = app
            if case .report(let fingerprint) = reason { known.record.reported = fingerprint }
        }
        let request = RefreshRequest(app: app, reason: reason, trace: footprint?.known.record.request?.description)
        let answer = try await whileConnected(channel.callerDisconnect()) {
            await refresh(request, isForwarded: isForwarded)
        }
        if case .token(let credential, _, let refreshed, _) = answer {
            footprint?.note { ($0.record.token, $0.record.refreshed) = (credential.fingerprint, refreshed) }
        }
        return answer
    }

    /// The same for a client; throws unless there is a token to return.
    func refresh(
        _ app: AppID, _ reason: RefreshRequest.Reason, for request: ClientRequest
    ) async throws -> (reading: Reading, refreshed: Bool, stillValid: Bool) {
        let answer = try await refresh(app, reason, on: request.channel, request.footprint)
        switch (answer, read(app)) {
        case (.token(_, _, let refreshed, let stillValid), .token(let reading, _)):
            return (reading, refreshed, stillValid)
        case (.unknownApp, .unknownApp): throw RequestFailure.cannotUseApp(request.client)
        default: throw answer.failure ?? .noToken(app)
        }
    }
}

extension RefreshAnswer {
    /// What the caller is told; nil for a token.
    ///
    /// While the leader backs off it repeats its last failure, so no message says that WeChat was asked just now.
    var failure: RequestFailure? {
        func unavailable(_ message: String) -> RequestFailure {
            RequestFailure(.serviceUnavailable, message, retryAfter: .seconds(1))
        }
        return switch self {
        case .token: nil
        case .tooSoon(let retryAfter):
            RequestFailure(
                .tooManyRequests, "this app was refreshed too recently or too often; its newest token is at GET /token",
                retryAfter: retryAfter)
        case .refused(let trouble, let retryAfter):
            RequestFailure(
                .badGateway, errcode: trouble.errcode, "the last attempt to get a token failed: \(trouble.summary)",
                retryAfter: retryAfter)
        case .unreachable(let trouble, let retryAfter):
            RequestFailure(
                .serviceUnavailable, errcode: trouble.errcode,
                "the last attempt to ask WeChat failed: \(trouble.summary)", retryAfter: retryAfter)
        case .noLeader: unavailable("no leader was found in time; try again")
        case .timedOut: unavailable("the leader did not answer in time; the token may still be replaced")
        case .tooManyWaiting: unavailable("too many callers are waiting; try again")
        case .unknownApp: unavailable("the leader does not keep this app; give all nodes the same list of apps")
        }
    }
}
