import Basics
import FoundationEssentials
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import KeeperCore
package import KeeperHTTP
import KeeperMessages
import Logging
import Synchronization
import Threads

/// Answers WeChat at `/callback/APPID`, the one path that unauthenticated clients must be able to reach.
///
/// The checks go from cheap to expensive: the app and the query, then the body's size and signature, and only then
/// decryption and parsing. A forged push costs little more than reading it. So there is no limit on an address's rate,
/// which would also reject WeChat if both came through one proxy.
///
/// Whatever is wrong with the signature or the seal, the caller gets the same 403. The log has the reason, and never any
/// content.
package final class CallbackReceiver: Sendable {
    /// WeChat names no limit; its messages have a few kilobytes, and compatible mode sends each more than twice.
    private static let maxBodyBytes = 256 << 10
    /// WeChat hangs up after five seconds and tries again, which it may not do after an error.
    private static let silence = Duration.seconds(6)
    /// WeChat's three attempts at a push can overlap, so only more copies than that are replays.
    private static let maxCopiesOfPush = 4
    /// How long a push waits between attempts to get a slot; the jitter spreads out those that arrived together.
    private static let retryMilliseconds = 50...250

    /// The labels of the metric, beside those of `CallbackRefusal`.
    private enum Outcome: String, CaseIterable {
        case checked, accepted, duplicate, unanswered, busy
    }

    private let broker: EventBroker
    private let log: RequestLog
    /// Usual pushes need no such slot, so a client that takes them all keeps none of those out.
    private let largeBodySlots: Slots
    /// Held by signature, so that replays of a captured push cannot take the slots of genuine ones.
    private let copySlots: Slots
    private let pushSlots: Slots
    private let pinSlots: Slots
    private let waitingSlots: Slots
    /// Apart from `waitingSlots`, so that forged pushes cannot take the places of genuine ones.
    private let unverifiedWaitingSlots: Slots
    private let currentCounts: Mutex<[String: Int]>

    package init(broker: EventBroker, budget: ResourceBudget, log: RequestLog) {
        self.broker = broker
        self.log = log
        largeBodySlots = Slots(budget.largePushes)
        // Each copy goes on to take one of `pushSlots` or `waitingSlots`, which bound the total.
        copySlots = Slots(total: .max, perHolder: Self.maxCopiesOfPush)
        pushSlots = Slots(budget.pushes)
        pinSlots = Slots(budget.pinnedPushes)
        waitingSlots = Slots(budget.waitingPushes)
        unverifiedWaitingSlots = Slots(budget.waitingPushes)
        // These start at zero, or Prometheus's `increase` would miss the first of each.
        let outcomes = Outcome.allCases.map(\.rawValue) + CallbackRefusal.allCases.map(\.rawValue)
        currentCounts = Mutex(Dictionary(uniqueKeysWithValues: outcomes.map { ($0, 0) }))
    }

    /// How many requests have come since the start, by their outcome.
    package var counts: [String: Int] { currentCounts.withLock { $0 } }

    /// Answers the check of the URL, which WeChat and WeCom make when somebody saves it in their console.
    package func answerCheck(
        _ request: Request,
        for appid: String,
        query: RequestParameters,
        from requester: Requester
    ) -> Response {
        let app = requester.directory.app(id: appid)
        do throws(CallbackRefusal) {
            let answer = try Self.verifier(for: app).answer(toCheck: query)
            count(Outcome.checked)
            note(.callbackURLChecked, about: app, from: requester)
            return Self.text(answer)
        } catch {
            return refuse(request, because: error, app: app, from: requester)
        }
    }

    /// Answers a push once it is stored: with the reply of a subscriber, or else with `success`.
    ///
    /// - Throws: 413 or 415 for a body that cannot be read. A push that cannot be stored, or comes while too many are
    ///   arriving, gets 503, but only after WeChat has stopped waiting; in a flood, the 503 may come at once.
    package func answerPush(
        _ request: Request,
        for appid: String,
        query: RequestParameters,
        from requester: Requester
    ) async throws(Failure) -> Response {
        let start = ContinuousClock.now
        try request.checkBody(maxBytes: Self.maxBodyBytes)
        let app = requester.directory.app(id: appid)
        guard let app, let verifier = CallbackVerifier(for: app) else {
            return refusePush(request, because: .unknownApp, app: app, from: requester)
        }
        let now = Date.now.unixSeconds
        let signature: String
        do {
            signature = try verifier.checkQuery(ofPush: query, unixSeconds: now)
        } catch {
            return refusePush(request, because: error, app: app, from: requester)
        }

        var bodySlot: Slots.Slot?
        if Self.isLarge(request) {
            let address = requester.address.description
            bodySlot = try await takeSlot(of: largeBodySlots, as: address, waitingIn: unverifiedWaitingSlots, requester)
        }
        defer { extendLifetime(bodySlot) }
        requester.connection.inviteBody()
        let body = try await request.collectBody(maxBytes: Self.maxBodyBytes)

        let message: [UInt8]
        do {
            message = try verifier.message(inPush: body, query: query, unixSeconds: now)
        } catch {
            return refusePush(request, because: error, app: app, from: requester)
        }

        let copySlot = try await takeSlot(of: copySlots, as: signature, waitingIn: waitingSlots, requester)
        let pushSlot = try await takeSlot(of: pushSlots, as: app.id.rawValue, waitingIn: waitingSlots, requester)
        defer { extendLifetime((copySlot, pushSlot)) }
        // An evicted connection only makes WeChat try again, so a push goes on without this protection if it must.
        if let pinSlot = pinSlots.take(for: app.id.rawValue) {
            try requester.connection.keepOpen(holding: pinSlot)
        }

        let push = IncomingPush(message, for: app, keys: verifier.keys, query: query)
        return try await answer(push, in: request, from: requester, arrivedAt: start)
    }

    private func answer(
        _ push: IncomingPush,
        in request: Request,
        from requester: Requester,
        arrivedAt start: ContinuousClock.Instant
    ) async throws(Failure) -> Response {
        switch await broker.accept(push, arrivedAt: start) {
        case .accepted(let reply):
            count(Outcome.accepted)
            broker.noteGenuinePush(for: push.app.id)
            return Self.response(with: reply, to: push)
        case .duplicate:
            count(Outcome.duplicate)
            return Self.response(with: .nothing, to: push)
        case .reusedSignature:
            return refusePush(request, because: .reusedSignature, app: push.app, from: requester)
        case .unanswered:
            count(Outcome.unanswered)
            try? await Task.sleep(until: start + Self.silence)
            throw Failure(.serviceUnavailable, .callbackUnanswered)
        }
    }

    private static func response(with reply: PassiveReply, to push: IncomingPush) -> Response {
        guard case .message(let message) = reply else { return text(Array("success".utf8)) }
        let format = push.head.format
        let body = PassiveReply.body(with: message, as: format, keys: push.keys, stamp: .fresh())
        return Response(body, type: "\(format.contentType); charset=utf-8")
    }

    private static func verifier(for app: App?) throws(CallbackRefusal) -> CallbackVerifier {
        guard let verifier = app.flatMap(CallbackVerifier.init(for:)) else { throw .unknownApp }
        return verifier
    }

    /// A body in chunks does not announce its size, and so counts as large.
    private static func isLarge(_ request: Request) -> Bool {
        let announcedBytes = request.headers[.contentLength].flatMap { Int($0) } ?? .max
        return announcedBytes > RequestParameters.maxBodyBytes
    }

    /// Waits for a slot until WeChat has hung up, and then throws 503; it throws at once if too many are waiting.
    private func takeSlot(
        of slots: Slots,
        as holder: String,
        waitingIn waitingSlots: Slots,
        _ requester: Requester
    ) async throws(Failure) -> Slots.Slot {
        if let slot = slots.take(for: holder) { return slot }

        let deadline = ContinuousClock.now + Self.silence
        if let waitingSlot = waitingSlots.take(for: requester.address.description) {
            defer { extendLifetime(waitingSlot) }
            while .now < deadline, await Task.pause(for: .milliseconds(Int.random(in: Self.retryMilliseconds))) {
                if requester.connection.hasHungUp { break }
                if let slot = slots.take(for: holder) { return slot }
            }
        }
        count(Outcome.busy)
        note(.callbacksBusy, about: nil, from: requester)
        throw Failure(.serviceUnavailable, .callbackUnanswered)
    }

    private static func text(_ bytes: [UInt8]) -> Response {
        Response(bytes, type: "text/plain; charset=utf-8")
    }

    // MARK: Telling the operator

    private func refusePush(
        _ request: Request,
        because refusal: CallbackRefusal,
        app: App?,
        from requester: Requester
    ) -> Response {
        if let app {
            broker.noteRefusal(refusal, of: app.id)
        }
        return refuse(request, because: refusal, app: app, from: requester)
    }

    private func refuse(
        _ request: Request,
        because refusal: CallbackRefusal,
        app: App?,
        from requester: Requester
    ) -> Response {
        count(refusal)
        note(refusal.message, about: app, from: requester)
        return Response(Failure(.forbidden, .callbackRefused), to: request)
    }

    private func count(_ outcome: some RawRepresentable<String>) {
        let label = outcome.rawValue
        currentCounts.withLock { $0[label, default: 0] += 1 }
    }

    /// Logs each kind of message at most once a minute for each app that takes callbacks, and for all others together.
    private func note(_ message: Message, about app: App?, from requester: Requester) {
        var metadata: Logger.Metadata = ["address": "\(requester.address)"]
        metadata["app.id"] = app.map { "\($0.id)" }
        log.warn(message, client: app?.callback == nil ? nil : app?.id.rawValue, metadata: metadata)
    }
}
