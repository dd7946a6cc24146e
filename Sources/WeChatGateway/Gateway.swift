import Basics
import FoundationEssentials
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
package import KeeperHTTP
import KeeperMessages
package import KeeperTraffic
import Logging
package import WeChatAPI

/// WeChat's API through this node, so that no program needs a secret or a place on WeChat's allow-list.
///
/// `WeChatPath` says what a call needs: the app's token (`TokenCalls`), its AppSecret (`Logins`) or nothing
/// (`KeylessCalls`). The gateway shares no thread, connection or limit with the fetching of tokens.
package final class Gateway: Sendable {
    private let clientSlots: Slots
    /// Apart from those of clients, so that calls without a key cannot crowd them out.
    private let keylessSlots: Slots

    private let upstream: Upstream
    private let tokenCalls: TokenCalls
    private let logins: Logins
    let keylessCalls: KeylessCalls
    private let callers: Callers
    private let limiter: RateLimiter
    private let log: RequestLog
    private let recorder: TrafficRecorder

    /// - Parameter timeout: how long WeChat may be silent during a call.
    package init(
        route: WeChatRoute,
        timeout: Duration,
        budget: ResourceBudget,
        tokens: any TokenSource,
        callers: Callers,
        limiter: RateLimiter,
        log: RequestLog,
        recorder: TrafficRecorder
    ) {
        clientSlots = Slots(budget.calls)
        keylessSlots = Slots(budget.keylessCalls)
        let maxCalls = clientSlots.total + keylessSlots.total
        upstream = Upstream(route: route, timeout: timeout, maxCalls: maxCalls, tokens: tokens, log: log)
        tokenCalls = TokenCalls(upstream: upstream, tokens: tokens, slots: clientSlots, limiter: limiter, log: log)
        logins = Logins(upstream: upstream, slots: clientSlots, limiter: limiter, log: log)
        keylessCalls = KeylessCalls(upstream: upstream, slots: keylessSlots, log: log)
        self.callers = callers
        self.limiter = limiter
        self.log = log
        self.recorder = recorder
    }

    /// Calls that have been accepted, and whose response has not left yet.
    package var callsInFlight: Int { clientSlots.count + keylessSlots.count }

    /// How many calls were sent since the start, repeats included.
    package var callCounts: [CallCounter.Series: Int] { upstream.counter.counts }

    /// Passes a request on or refuses it; nil if it is not meant for WeChat.
    ///
    /// Refusals come as WeChat's errors do, with HTTP 200. But a call that may have reached WeChat and got no answer
    /// gets HTTP 504, and never errcode -1, which SDKs would repeat.
    package func respond(to request: Request, query: RequestParameters, from requester: Requester) async -> Response? {
        let start = ContinuousClock.now
        let path = WeChatPath(request.uri.path)
        var response: Response?
        var failure: Failure?
        var isRefused = false
        do {
            response = try await dispatch(request, to: path, query: query, from: requester)
        } catch {
            let mayHaveBeenDone = error.status == .gatewayTimeout
            // A revocation cuts the body short. It must not hide a call that was sent, or an SDK might repeat that.
            let revocation = mayHaveBeenDone ? nil : requester.revocation
            let cause = revocation ?? error
            log.note(cause, from: requester.address, isThrottled: !deservesOwnLine(cause, requester.directory))
            isRefused = cause.status.kind == .clientError
            failure = mayHaveBeenDone ? cause : cause.inWeChatStyle
            response = failure.map { Response($0, to: request) }
        }
        guard let response else { return nil }

        let took = ContinuousClock.now - start
        if let call = CallRecord(
            to: path,
            query: query,
            from: requester,
            response: response,
            failure: failure,
            took: took
        ) {
            let isLogged = !isRefused || refusalDeservesEntry(ofClient: call.client, requester.directory)
            recorder.noteCall(call, isLogged: isLogged)
        }
        return response
    }

    private func dispatch(
        _ request: Request,
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester
    ) async throws(Failure) -> Response? {
        if let meant = path.likelyMeant {
            let message = Message.wrongBaseURL(path: meant)
            log.warn(message, metadata: ["address": "\(requester.address)"])
            throw .weChat(40_066, message)
        }

        switch path.treatment {
        case .token, .tokenIfNamed:
            guard let caller = try callers.caller(of: request, to: path, query: query, from: requester) else {
                return nil
            }
            return try await tokenCalls.passOn(request, to: path, by: caller, from: requester)
        case .appSecret:
            return try await logins.passOn(request, to: path, query: query, from: requester)
        case .keyless(let right, let server):
            return try await keylessCalls.passOn(request, to: path, at: server, needing: right, from: requester)
        case .refused(let reason):
            // No key would help, so the answer is the same without one.
            let client = (try? callers.caller(of: request, to: path, query: query, from: requester))?.client.id
            throw Failure(.forbidden, reason.message(path: path.pattern ?? "", client: client), client: client)
        }
    }

    /// Each forbidden call of a client gets a line in the log, until they are so many that they would fill it.
    private func deservesOwnLine(_ failure: Failure, _ directory: Directory) -> Bool {
        guard failure.status == .forbidden, let id = failure.client, let client = directory.client(id: id) else {
            return false
        }
        return limiter.tryToAdmit(client, .loggedRefusals) == .admitted
    }

    /// A refusal costs the caller nothing, so one in a loop could push everybody's failures out of the call log.
    private func refusalDeservesEntry(ofClient id: String, _ directory: Directory) -> Bool {
        guard let client = directory.client(id: id) else { return true }
        return limiter.tryToAdmit(client, .recordedRefusals) == .admitted
    }
}

extension Requester {
    /// Takes a slot for a call, and keeps the connection open until its response has been sent.
    /// - Throws: 429 with errcode -1 if none is left, since nothing has been sent.
    func beginCall(in slots: Slots, as holder: String) throws(Failure) -> Slots.Slot {
        guard let slot = slots.take(for: holder) else { throw Failure(.tooManyRequests, .gatewayBusy, errcode: -1) }
        try connection.keepOpen(holding: slot)
        return slot
    }
}
