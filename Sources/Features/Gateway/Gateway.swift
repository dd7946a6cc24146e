import Alarms
import Basics
package import CallLog
import FoundationEssentials
package import HTTPServer
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import KeeperCore
import Localization
import Logging
package import TokenAPI
import WeChatAPI

/// Proxies WeChat's API, so that programs need neither an AppSecret nor an entry on WeChat's IP allow-list.
///
/// `WeChatPath` decides what a call needs: the app's token (`TokenCalls`), its AppSecret (`Logins`) or nothing
/// (`KeylessCalls`). The gateway shares no threads, connections or limits with token fetches.
package final class Gateway: Sendable {
    /// How long shutdown waits after the last call, so that responses in transit can reach their callers.
    private static let quietTime = Duration.seconds(2)

    private let clientSlots: Slots
    /// Separate from `clientSlots`, so that keyless calls cannot starve clients.
    private let keylessSlots: Slots

    private let upstream: Upstream
    private let tokenCalls: TokenCalls
    private let logins: Logins
    let keylessCalls: KeylessCalls
    private let authenticator: CallerAuthenticator
    private let limiter: RateLimiter
    /// Limits the failed keyless calls in the call log, for all addresses together.
    private let keylessFailureLimiter = AddressLimiter(100, per: .seconds(3600))
    private let log: RequestLog
    private let recorder: TrafficRecorder
    private let directory: CurrentDirectory
    private let ownPaths: OwnPaths

    /// Creates a gateway from the `wechat` section of the configuration.
    ///
    /// - Parameter ownPaths: Our own API paths. Unknown paths under them are treated as typos and not forwarded.
    package init(
        tokens: Tokens,
        authenticator: CallerAuthenticator,
        recorder: TrafficRecorder,
        resources: ServerResources,
        ownPaths: [String]
    ) {
        directory = resources.directory
        limiter = resources.limiter
        log = resources.log
        self.authenticator = authenticator
        self.recorder = recorder
        self.ownPaths = OwnPaths(ownPaths)

        let configuration = directory.value.configuration
        let budget = resources.budget
        clientSlots = Slots(budget.calls)
        keylessSlots = Slots(budget.keylessCalls)
        let maxCalls = clientSlots.total + keylessSlots.total
        upstream = Upstream(
            route: WeChatRoute(configuration),
            timeout: configuration.wechat.gatewayTimeout,
            maxCalls: maxCalls,
            tokens: tokens,
            log: log
        )
        tokenCalls = TokenCalls(upstream: upstream, tokens: tokens, slots: clientSlots, limiter: limiter, log: log)
        logins = Logins(upstream: upstream, slots: clientSlots, limiter: limiter, log: log)
        keylessCalls = KeylessCalls(upstream: upstream, slots: keylessSlots, log: log)
    }

    /// The number of accepted calls whose response has not been sent yet.
    package var callsInFlight: Int { clientSlots.count + keylessSlots.count }

    /// The number of calls since the node started, including retries.
    package var callCounts: [CallCounter.Series: Int] { upstream.counter.counts }

    /// Forwards a request to WeChat or rejects it, and returns nil if the request is not meant for WeChat.
    ///
    /// Rejections look like WeChat's own errors, with HTTP 200 and an errcode. The exception is a call that may have
    /// reached WeChat but got no response. It gets HTTP 504 and never errcode -1, which would make SDKs retry it.
    package func respond(to request: Request, query: RequestParameters, from requester: Requester) async -> Response? {
        let start = ContinuousClock.now
        let path = WeChatPath(request.uri.path)
        var response: Response?
        var failure: APIError?
        var isRejected = false
        do {
            response = try await dispatch(request, to: path, query: query, from: requester)
        } catch {
            let mayHaveExecuted = error.status == .gatewayTimeout
            // A revocation aborts the request body, so report it as the cause. But if the call was already sent, keep
            // the 504, or an SDK might send the call again.
            let revocation = mayHaveExecuted ? nil : requester.revocation
            let cause = revocation ?? error
            log.record(cause, from: requester.address, isThrottled: !shouldLog(cause, requester.directory))
            isRejected = cause.status.kind == .clientError
            failure = mayHaveExecuted ? cause : cause.inWeChatStyle
            response = failure.map { Response($0, to: request) }
        }
        guard let response else { return nil }

        let took = ContinuousClock.now - start
        let call = CallRecord(to: path, query: query, from: requester, response: response, failure: failure, took: took)
        if let call {
            recorder.recordCall(call, isLogged: shouldRecord(call, isRejected: isRejected, requester.directory))
        }
        recordOutcome(of: call, to: path, failure: failure, from: requester)
        return response
    }

    /// Waits for in-flight calls to finish during shutdown, for at most `gatewayDrain`.
    ///
    /// That is long enough for an unanswered call to time out. The limit stops slow callers from keeping the process
    /// alive.
    package func waitForCalls() async throws {
        let deadline = ContinuousClock.now + directory.value.configuration.wechat.gatewayDrain
        var lastCall = ContinuousClock.now
        while .now < min(lastCall + Self.quietTime, deadline) {
            try await Task.sleep(for: .milliseconds(100))
            if callsInFlight > 0 {
                lastCall = .now
            }
        }
    }

    private func dispatch(
        _ request: Request,
        to path: WeChatPath,
        query: RequestParameters,
        from requester: Requester
    ) async throws(APIError) -> Response? {
        if let suggestion = path.suggestedPath {
            let message = Message.wrongBaseURL(path: suggestion)
            log.warn(message, metadata: ["address": "\(requester.address)"])
            throw .weChat(40_066, message)
        }

        switch path.handling {
        case .token, .tokenIfNamed:
            if ownPaths.resemble(path) { return nil }
            guard let caller = try authenticator.caller(of: request, to: path, query: query, from: requester) else {
                return nil
            }
            return try await tokenCalls.forward(request, to: path, by: caller, from: requester)
        case .appSecret:
            return try await logins.forward(request, to: path, query: query, from: requester)
        case .keyless(let permission, let server):
            return try await keylessCalls.forward(request, to: path, at: server, needing: permission, from: requester)
        case .rejected(let reason):
            // No key would help, so the response is the same with or without one.
            let client = (try? authenticator.caller(of: request, to: path, query: query, from: requester))?.client.id
            throw APIError(.forbidden, reason.message(path: path.pattern ?? "", client: client), client: client)
        }
    }

    /// Whether to log a forbidden call individually.
    ///
    /// These log lines are rate-limited per client.
    private func shouldLog(_ failure: APIError, _ directory: Directory) -> Bool {
        guard failure.status == .forbidden, let id = failure.client, let client = directory.client(id: id) else {
            return false
        }
        return limiter.tryToAdmit(client, .loggedRejections) == .admitted
    }

    /// Tells the server how to count the request, since the response has HTTP 200 even if it failed.
    private func recordOutcome(of call: CallRecord?, to path: WeChatPath, failure: APIError?, from requester: Requester)
    {
        var ownError = failure?.message
        // A program that keeps sending a real token gets both errors. Count them as one, with the advice for operators.
        if ownError == .realToken {
            ownError = .realTokenAgain(address: requester.address)
        }
        let kind: RequestOutcome.Kind =
            switch path.handling {
            case .appSecret: .login
            case .token, .tokenIfNamed, .keyless, .rejected: .call
            }
        requester.attribution.update { details in
            details.kind = kind
            details.client = call?.client
            details.resource = call?.path
            details.wait = .milliseconds(call?.milliseconds ?? 0)
            details.error = ownError ?? details.error
            if let call, details.error == nil {
                details.recordResult(of: call, in: requester.directory)
            }
        }
    }

    /// Whether a call gets an entry in the call log.
    ///
    /// Rejections cost the caller nothing, so one client in a loop could push all other failures out of the log. So
    /// could a scanner with keyless calls, if a proxy gives it a private address.
    private func shouldRecord(_ call: CallRecord, isRejected: Bool, _ directory: Directory) -> Bool {
        if call.client.isEmpty, call.hasFailed { return keylessFailureLimiter.admits(.unspecified) }
        guard isRejected, let client = directory.client(id: call.client) else { return true }
        return limiter.tryToAdmit(client, .recordedRejections) == .admitted
    }
}

extension Gateway: MetricsSource {
    package func addMetrics(to metrics: inout MetricsText) {
        let callCounts = callCounts
        let calls = callCounts.map { series, count in
            let labels: KeyValuePairs = [
                "app": series.app, "client": series.client, "path": series.path, "errcode": series.errcode,
            ]
            return MetricsText.Sample(labels, count)
        }
        metrics.add("gateway_calls_total", "Calls forwarded to WeChat, including retries.", samples: calls)

        // The call metrics are labelled by appid, so dashboards look up app names in `app_info`.
        let directory = directory.value
        let calledApps = Set(callCounts.keys.map(\.app)).sorted().compactMap(directory.app(id:))
        let apps = metrics.includesAllApps ? directory.configuration.apps : calledApps
        let names = apps.map { MetricsText.Sample(["app": $0.id.rawValue, "name": $0.name], 1) }
        metrics.add("app_info", "Labels for the apps used in gateway calls. Always 1.", samples: names)

        metrics.add("gateway_calls_in_flight", "Gateway calls currently in flight.", callsInFlight)
    }
}

extension Requester {
    /// Takes a slot for a call, and keeps the connection open until the response has been sent.
    /// - Throws: 429 if no slot is free. The errcode is -1, because nothing was sent and a retry is safe.
    func beginCall(in slots: Slots, as holder: String) throws(APIError) -> Slots.Slot {
        guard let slot = slots.take(for: holder) else { throw APIError(.tooManyRequests, .gatewayBusy, errcode: -1) }
        try connection.keepOpen(holding: slot)
        return slot
    }
}
