import Basics
import CurlClient
import KeeperCore
import KeeperHTTP
import KeeperMessages
import Logging
import Synchronization

/// Posts messages to subscribers as WeChat would; it follows no redirect.
final class PushSender: Sendable {
    static let timeout = Duration.seconds(60)
    private static let maxReplyBytes = 256 << 10
    private static let maxUnderWay = 1024

    private let curl = CurlClient(limit: maxUnderWay, keepsConnections: true)
    private let log: RequestLog
    /// These start at zero, or Prometheus's `increase` would miss the first of each.
    private let currentCounts = Mutex(["delivered": 0, "failed": 0])
    private let underWay = Atomic(0)

    init(log: RequestLog) {
        self.log = log
    }

    /// How many tries this node has made, by their outcome.
    var counts: [String: Int] { currentCounts.withLock { $0 } }

    var isIdle: Bool { underWay.load(ordering: .relaxed) == 0 }

    /// Any 2xx is a success, except that a subscriber with `replies: only` must give an answer that WeChat can use.
    func send(
        _ message: [UInt8],
        eventID: String,
        to subscriber: Subscriber,
        of app: App
    ) async -> Result<PassiveReply, DeliveryFailure> {
        guard let url = subscriber.url else { return .failure(.noConnection) }
        let keys = CallbackKeys(for: subscriber, of: app)
        let request = OutgoingPush(message, keys: keys, stamp: .fresh()).request(to: url, eventID: eventID)

        do {
            let reply = try reply(in: await post(request), from: subscriber, keys: keys)
            currentCounts.withLock { $0["delivered", default: 0] += 1 }
            return .success(reply)
        } catch {
            currentCounts.withLock { $0["failed", default: 0] += 1 }
            log.warn(.deliveryFailed(to: subscriber.id, because: error), client: subscriber.id.description)
            return .failure(error)
        }
    }

    private func reply(
        in response: CurlResponse,
        from subscriber: Subscriber,
        keys: CallbackKeys
    ) throws(DeliveryFailure) -> PassiveReply {
        if subscriber.replies == .never { return .nothing }
        if response.body.count <= Self.maxReplyBytes, let reply = PassiveReply(body: response.body, keys: keys) {
            return reply
        }
        if subscriber.replies == .only { throw .unusableReply }
        log.warn(.replyUnusable(from: subscriber.id), client: subscriber.id.description)
        return .nothing
    }

    private func post(_ request: CurlRequest) async throws(DeliveryFailure) -> CurlResponse {
        underWay.add(1, ordering: .relaxed)
        defer { underWay.subtract(1, ordering: .relaxed) }

        let response: CurlResponse
        do {
            response = try await curl.open(request, before: .now + Self.timeout).read(atLeast: Self.maxReplyBytes + 1)
        } catch {
            throw DeliveryFailure(error)
        }
        guard (200..<300).contains(response.status) else { throw .status(response.status) }
        return response
    }
}

extension DeliveryFailure {
    fileprivate init(_ error: CurlError) {
        self =
            switch error.cause {
            case .name: .hostUnknown
            case .connection: .noConnection
            case .tls: .tls
            case .deadline: error.wasSent ? .timedOut : .noConnection
            case .busy: .busy
            case .cancelled, .request, .tooLarge, .response: .broken
            }
    }
}
