import Alarms
import Basics
package import HTTPServer
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import KeeperCore
package import KeeperNode
import Localization
import Logging
import Threads

/// Handles WeChat's requests to `/callback/APPID`, the one path that must be reachable without a key.
///
/// The checks run from cheap to expensive: the app and the query, then the body's size and signature, and only then
/// decryption and parsing. A forged push costs little more than reading it. So there is no rate limit per address,
/// which would also block WeChat if it shared a proxy with an attacker.
///
/// Every signature or decryption error gets the same 403. The log has the reason, but never any content.
package final class CallbackReceiver: Sendable {
    /// The maximum body size.
    ///
    /// WeChat documents no limit, but its messages are a few kilobytes, and compatible mode more than doubles that.
    private static let maxBodyBytes = 256 << 10
    /// How long to delay an error response.
    ///
    /// WeChat retries after its five-second timeout, but might not retry after an error.
    private static let errorDelay = Duration.seconds(6)
    /// The timeout for reading a large body.
    ///
    /// It is short enough that another push waiting for the slot can still meet WeChat's deadline.
    private static let largeBodyTimeout = Duration.seconds(3)
    /// WeChat's three attempts at a push can overlap, so only copies beyond that are treated as replays.
    private static let maxCopiesOfPush = 4
    /// How long a push waits between attempts to get a slot, with jitter to spread out pushes that arrived together.
    private static let retryMilliseconds = 50...250
    /// Set by a load balancer that tries another node if the connection closes without a response.
    private static let retryHeader = HTTPField.Name("X-Wxkeeper-Retry")!
    /// HAProxy can only retry a request that fits into its 16 KB buffer, with the headers.
    private static let maxRetriedBodyBytes = 12 << 10

    private let broker: EventBroker
    private let log: RequestLog
    private let node: any NodeView
    /// Limits concurrent reads of large bodies.
    ///
    /// Normal-sized pushes skip this limit, so an attacker who takes every slot cannot block them.
    private let largeBodySlots: Slots
    /// Keyed by signature, so that replays of a captured push cannot take the slots of genuine ones.
    private let copySlots: Slots
    private let pushSlots: Slots
    private let pinSlots: Slots
    private let waitingSlots: Slots
    /// Separate from `waitingSlots`, so that forged pushes cannot displace genuine ones.
    private let unverifiedWaitingSlots: Slots

    package init(broker: EventBroker, node: any NodeView, budget: ResourceBudget, log: RequestLog) {
        self.broker = broker
        self.log = log
        self.node = node
        largeBodySlots = Slots(budget.largePushes)
        // Each copy also takes one of `pushSlots` or `waitingSlots`, which bounds the total.
        copySlots = Slots(total: .max, perHolder: Self.maxCopiesOfPush)
        pushSlots = Slots(budget.pushes)
        pinSlots = Slots(budget.pinnedPushes)
        waitingSlots = Slots(budget.waitingPushes)
        unverifiedWaitingSlots = Slots(budget.waitingPushes)
    }

    /// Handles the verification request that WeChat and WeCom send when an operator saves the URL in their console.
    package func handleVerification(
        _ request: Request,
        for appid: String,
        query: RequestParameters,
        from requester: Requester
    ) -> Response {
        let app = requester.directory.app(id: appid)
        do throws(CallbackRejection) {
            let times = node.timesOfDay
            let verifiers = verifiers(for: app, in: requester.directory, at: times)
            let (verifier, response) = try verifiers.firstPassing { verifier throws(CallbackRejection) in
                try verifier.response(toCheck: query)
            }
            broker.keyUses.record(verifier.pair, in: query, at: times)
            logThrottled(.callbackURLChecked, about: app, from: requester)
            return Self.text(response)
        } catch {
            return reject(request, because: error, app: app, from: requester)
        }
    }

    /// Stores a push, and responds with a subscriber's reply or else with `success`.
    ///
    /// - Throws: 413 or 415 if the body cannot be read, or 503 if the push cannot be stored or the node is overloaded.
    ///   The 503 is delayed until WeChat has timed out, to trigger a retry. Under heavy load the delay may be skipped.
    package func handlePush(
        _ request: Request,
        for appid: String,
        query: RequestParameters,
        from requester: Requester
    ) async throws(APIError) -> Response {
        let start = ContinuousClock.now
        try request.checkBody(maxBytes: Self.maxBodyBytes)
        let app = requester.directory.app(id: appid)
        let times = node.timesOfDay
        let verifiers = verifiers(for: app, in: requester.directory, at: times)
        guard let app, !verifiers.isEmpty else {
            try await requireCompleteDirectory(for: requester)
            // WeChat keeps sending pushes for an app that was removed, but anyone can make up an appid.
            let isSigned = query["signature"] != nil || query["msg_signature"] != nil
            let response = rejectPush(request, because: .unknownApp, app: app, from: requester)
            let isPlausible = app != nil || requester.address.isPrivate
            if !isSigned || !isPlausible {
                requester.attribution.update { $0.series = nil }
            }
            return response
        }
        attribute(requester, to: app, isVerified: false)
        let signature: String
        do {
            let passed = try verifiers.firstPassing { verifier throws(CallbackRejection) in
                try verifier.checkQuery(ofPush: query, at: times)
            }
            signature = passed.value
        } catch {
            return rejectPush(request, because: error, app: app, from: requester)
        }

        var bodySlot: Slots.Slot?
        if Self.announcedBytes(of: request) > RequestParameters.maxBodyBytes {
            let address = requester.address.description
            bodySlot = try await takeSlot(of: largeBodySlots, as: address, waitingIn: unverifiedWaitingSlots, requester)
        }
        defer { extendLifetime(bodySlot) }
        requester.connection.sendContinue()
        let body: [UInt8]
        if bodySlot == nil {
            body = try await request.collectBody(maxBytes: Self.maxBodyBytes)
        } else {
            body = try await collectLargeBody(of: request, from: requester)
        }

        let verifier: CallbackVerifier
        let message: [UInt8]
        do {
            let passed = try verifiers.firstPassing { verifier throws(CallbackRejection) in
                try verifier.message(inPush: body, query: query, at: times)
            }
            verifier = passed.verifier
            message = passed.value
        } catch {
            return rejectPush(request, because: error, app: app, from: requester)
        }
        attribute(requester, to: app, isVerified: true)
        broker.keyUses.record(verifier.pair, in: query, at: times)

        let copySlot = try await takeSlot(of: copySlots, as: signature, waitingIn: waitingSlots, requester)
        let pushSlot = try await takeSlot(of: pushSlots, as: app.id.rawValue, waitingIn: waitingSlots, requester)
        defer { extendLifetime((copySlot, pushSlot)) }
        // An eviction only makes WeChat retry, so continue without pinning the connection if no slot is free.
        if let pinSlot = pinSlots.take(for: app.id.rawValue) {
            try requester.connection.keepOpen(holding: pinSlot)
        }

        let push = IncomingPush(message, for: app, keys: verifier.keys, otherKeys: verifiers.map(\.keys), query: query)
        return try await handle(push, in: request, from: requester, arrivedAt: start)
    }

    private func handle(
        _ push: IncomingPush,
        in request: Request,
        from requester: Requester,
        arrivedAt start: ContinuousClock.Instant
    ) async throws(APIError) -> Response {
        switch await broker.acceptor.accept(push, arrivedAt: start) {
        case .accepted(let reply):
            return Self.response(with: reply, to: push)
        case .duplicate:
            return Self.response(with: .nothing, to: push)
        case .reusedSignature:
            return rejectPush(request, because: .reusedSignature, app: push.app, from: requester)
        case .diskFailed where canBeRetriedElsewhere(request):
            requester.attribution.update { $0.series = nil }
            requester.connection.abort()
            throw APIError(.serviceUnavailable, .callbackGotNoReply)
        case .diskFailed, .unanswered:
            // The disk and the subscriber have alarms of their own.
            break
        case .unwantedPayment:
            logThrottled(.paymentUnwanted, about: push.app, from: requester)
        }

        requester.attribution.update { $0.series = nil }
        try? await Task.sleep(until: start + Self.errorDelay)
        throw APIError(.serviceUnavailable, .callbackGotNoReply)
    }

    /// Whether the load balancer would pass a push to a node that can store it.
    ///
    /// If not, closing the connection would give WeChat an error, after which it might not retry.
    private func canBeRetriedElsewhere(_ request: Request) -> Bool {
        guard request.headers.contains(Self.retryHeader) else { return false }
        guard Self.announcedBytes(of: request) <= Self.maxRetriedBodyBytes else { return false }
        return node.cluster.peers.contains { !$0.status.faults.contains(.disk) }
    }

    private static func response(with reply: PassiveReply, to push: IncomingPush) -> Response {
        guard let body = push.responseBody(with: reply, stamp: .fresh()) else { return text(Array("success".utf8)) }
        return Response(body, type: "\(push.head.format.contentType); charset=utf-8")
    }

    /// Makes WeChat retry if another node may know the app.
    ///
    /// Load balancers send pushes even to a node that is not ready.
    private func requireCompleteDirectory(for requester: Requester) async throws(APIError) {
        guard requester.directory.mayBeIncomplete else { return }
        if let slot = unverifiedWaitingSlots.take(for: requester.address.description) {
            defer { extendLifetime(slot) }
            try? await Task.sleep(for: Self.errorDelay)
        }
        throw APIError(.serviceUnavailable, .callbackGotNoReply)
    }

    private func verifiers(for app: App?, in directory: Directory, at times: TimesOfDay) -> [CallbackVerifier] {
        app.map { [CallbackVerifier](for: $0, in: directory, at: times) } ?? []
    }

    /// A chunked body has no declared size, so it counts as large.
    private static func announcedBytes(of request: Request) -> Int {
        request.headers[.contentLength].flatMap { Int($0) } ?? .max
    }

    /// Throws 503 if the body is slow to arrive, so that idle connections cannot hold on to the slots.
    private func collectLargeBody(of request: Request, from requester: Requester) async throws(APIError) -> [UInt8] {
        let result = await withTimeout(Self.largeBodyTimeout) { () -> Result<[UInt8], APIError>? in
            do throws(APIError) {
                return .success(try await request.collectBody(maxBytes: Self.maxBodyBytes))
            } catch {
                return .failure(error)
            }
        }
        guard let result else {
            // Canceling the read ends the connection's whole inbound stream. Even if the rest of the body arrives
            // before we respond, the router would never see another request.
            requester.connection.disableKeepAlive()
            throw busyError(for: requester)
        }
        return try result.get()
    }

    /// Waits for a slot.
    ///
    /// - Throws: 503 once WeChat has timed out, or immediately if too many pushes are waiting.
    private func takeSlot(
        of slots: Slots,
        as holder: String,
        waitingIn waitingSlots: Slots,
        _ requester: Requester
    ) async throws(APIError) -> Slots.Slot {
        if let slot = slots.take(for: holder) { return slot }

        let deadline = ContinuousClock.now + Self.errorDelay
        if let waitingSlot = waitingSlots.take(for: requester.address.description) {
            defer { extendLifetime(waitingSlot) }
            while .now < deadline, await Task.pause(for: .milliseconds(Int.random(in: Self.retryMilliseconds))) {
                if requester.connection.hasHungUp { break }
                if let slot = slots.take(for: holder) { return slot }
            }
        }
        throw busyError(for: requester)
    }

    private func busyError(for requester: Requester) -> APIError {
        requester.attribution.update { $0.error = .callbacksBusy }
        logThrottled(.callbacksBusy, about: nil, from: requester)
        return APIError(.serviceUnavailable, .callbackGotNoReply)
    }

    private static func text(_ bytes: [UInt8]) -> Response {
        Response(bytes, type: "text/plain; charset=utf-8")
    }

    // MARK: Logging and recording

    private func rejectPush(
        _ request: Request,
        because rejection: CallbackRejection,
        app: App?,
        from requester: Requester
    ) -> Response {
        attribute(requester, to: app, isVerified: rejection.provesSender)
        requester.attribution.update { record in
            record.error = rejection.message
            // Scanners routinely send malformed requests.
            if rejection == .malformed {
                record.series = nil
            }
        }
        return reject(request, because: rejection, app: app, from: requester)
    }

    private func reject(
        _ request: Request,
        because rejection: CallbackRejection,
        app: App?,
        from requester: Requester
    ) -> Response {
        logThrottled(rejection.message, about: app, from: requester)
        return Response(APIError(.forbidden, .callbackRejected), to: request)
    }

    private func attribute(_ requester: Requester, to app: App?, isVerified: Bool) {
        let name = app?.id.rawValue ?? OutcomeSeries.unknownApp
        requester.attribution.update { record in
            record.app = app?.id
            record.series = OutcomeSeries(of: .push, by: .weChat(isVerified: isVerified), app: name)
        }
    }

    /// Logs each kind of message at most once a minute per app.
    ///
    /// Apps that have no callback settings share one limit.
    private func logThrottled(_ message: Message, about app: App?, from requester: Requester) {
        var metadata: Logger.Metadata = ["address": "\(requester.address)"]
        metadata["app.id"] = app.map { "\($0.id)" }
        log.warn(message, client: app?.callback == nil ? nil : app?.id.rawValue, metadata: metadata)
    }
}
