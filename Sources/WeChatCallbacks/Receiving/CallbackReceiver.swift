import Basics
import Dispatch
import FoundationEssentials
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import KeeperCore
package import KeeperHTTP
import KeeperMessages
import Logging
import Synchronization

/// Answers WeChat at `/callback/APPID`, the one path that strangers must be able to reach.
///
/// Whatever is wrong with the signature or the seal, the caller gets the same 403. The log has the reason, and never any
/// content.
package final class CallbackReceiver: Sendable {
    /// WeChat names no limit; its messages have a few kilobytes, and compatible mode sends each more than twice.
    private static let maxBodyBytes = 256 << 10
    /// WeChat hangs up after five seconds and tries again, which it may not do after an error.
    private static let silence = Duration.seconds(6)

    /// The labels of the metric, beside those of `CallbackRefusal`.
    private enum Outcome: String, CaseIterable {
        case checked, accepted, duplicate, unanswered, busy
    }

    private let broker: EventBroker
    private let log: RequestLog
    /// Bounds the memory of the bodies that are larger than any connection may hold.
    ///
    /// Usual pushes need no such slot, so strangers who take them all keep none of those out.
    private let largeBodySlots = Slots(total: 64, perHolder: 8)
    /// Strangers can have us parse a body, and that must not hold up the threads on which all other routes run.
    private let queue = DispatchQueue(label: "callbacks")
    /// Bounds that queue, in which a push stays even after its connection has closed.
    private let queueSlots = Slots(total: 1024, perHolder: 256)
    /// Bounds the pushes that were refused a slot; each keeps waiting even after its connection has closed.
    private let silenceSlots = Slots(total: 1024, perHolder: 256)
    private let currentCounts: Mutex<[String: Int]>

    package init(broker: EventBroker, log: RequestLog) {
        self.broker = broker
        self.log = log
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
        let bodySlot = Self.isLarge(request) ? try await takeSlot(of: largeBodySlots, for: requester) : nil
        defer { extendLifetime(bodySlot) }
        requester.connection.inviteBody()
        let body = try await request.collectBody(maxBytes: Self.maxBodyBytes)

        let app = requester.directory.app(id: appid)
        let push: IncomingPush
        switch try await verify(body, query: query, for: app, from: requester) {
        case .success(let verified): push = verified
        case .failure(let refusal): return refusePush(request, because: refusal, app: app, from: requester)
        }

        try requester.connection.keepOpen()
        switch await broker.accept(push, arrivedAt: start) {
        case .accepted(let reply):
            count(Outcome.accepted)
            broker.noteGenuinePush(for: push.app.id)
            return Self.response(with: reply, to: push)
        case .duplicate:
            count(Outcome.duplicate)
            return Self.response(with: .nothing, to: push)
        case .reusedSignature:
            return refusePush(request, because: .reusedSignature, app: app, from: requester)
        case .unanswered:
            count(Outcome.unanswered)
            try? await Task.sleep(until: start + Self.silence)
            throw Failure(.serviceUnavailable, .callbackUnanswered)
        }
    }

    private func verify(
        _ body: [UInt8],
        query: RequestParameters,
        for app: App?,
        from requester: Requester
    ) async throws(Failure) -> Result<IncomingPush, CallbackRefusal> {
        guard let app, let verifier = CallbackVerifier(for: app) else { return .failure(.unknownApp) }
        let slot = try await takeSlot(of: queueSlots, for: requester)
        defer { extendLifetime(slot) }

        let now = Int(Date.now.timeIntervalSince1970)
        return await withCheckedContinuation { continuation in
            queue.async {
                let result = Result { () throws(CallbackRefusal) in
                    let message = try verifier.message(inPush: body, query: query, unixSeconds: now)
                    return IncomingPush(message, for: app, keys: verifier.keys, query: query)
                }
                continuation.resume(returning: result)
            }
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

    private func takeSlot(of slots: Slots, for requester: Requester) async throws(Failure) -> Slots.Slot {
        guard let slot = slots.take(for: requester.address.description) else {
            count(Outcome.busy)
            note(.callbacksBusy, about: nil, from: requester)
            if let silenceSlot = silenceSlots.take(for: requester.address.description) {
                try? await Task.sleep(for: Self.silence)
                extendLifetime(silenceSlot)
            }
            throw Failure(.serviceUnavailable, .callbackUnanswered)
        }
        return slot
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
