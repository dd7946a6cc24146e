import Basics
import HTTPTypes
import HummingbirdCore
import NIOCore
import Synchronization

/// A push subscriber that listens on the loopback interface.
///
/// It verifies each push with its own keys and records it.
package final class SimulatedSubscriber: Sendable {
    package enum Reaction: Sendable {
        case success
        /// Responds with this message, encrypted except in plain mode.
        case reply(String)
        /// Responds with this body unchanged.
        case body(String)
        /// Responds with this status, without recording the message.
        case status(Int)
        /// Closes the connection without recording the message.
        case hangUp
    }

    package struct Delivery: Sendable {
        package let message: String
        /// The value of `X-Wxkeeper-Event`.
        package let eventID: String?
    }

    package typealias Behavior = @Sendable (_ message: String) async -> Reaction

    /// Wraps the closure, because a bare closure in a `Mutex` gains a thunk on every access and keeps getting slower.
    private struct State {
        var behavior: Behavior
        var deliveries: [Delivery] = []
    }

    /// Echoes text messages back to the sender.
    package static let echo: Behavior = { message in
        guard let content = message.callbackField("Content") else { return .success }
        return .reply(
            """
            <xml><ToUserName>\(message.callbackField("FromUserName") ?? "")</ToUserName>\
            <FromUserName>\(message.callbackField("ToUserName") ?? "")</FromUserName><MsgType>text</MsgType>\
            <Content><![CDATA[echo: \(content)]]></Content></xml>
            """
        )
    }

    package let keys: SimulatedKeys
    private let port = Atomic(0)
    private let state: Mutex<State>

    /// Serves on a free port while `body` runs.
    package static func run<Result>(
        keys: SimulatedKeys,
        behavior: @escaping Behavior = { _ in .success },
        _ body: (SimulatedSubscriber) async throws -> Result
    ) async throws -> Result {
        let subscriber = SimulatedSubscriber(keys: keys, behavior: behavior)
        let channel = SimulatorChannel(tls: nil) { request, writer, channel in
            try await subscriber.respond(to: request, with: writer, on: channel)
        }
        return try await channel.serve(host: "127.0.0.1", port: 0) { port in
            subscriber.port.store(port, ordering: .relaxed)
            return try await body(subscriber)
        }
    }

    private init(keys: SimulatedKeys, behavior: @escaping Behavior) {
        self.keys = keys
        state = Mutex(State(behavior: behavior))
    }

    package var url: String { "http://127.0.0.1:\(port.load(ordering: .relaxed))/wechat" }

    /// The deliveries, in the order in which the subscriber responded to them.
    package var deliveries: [Delivery] { state.withLock { $0.deliveries } }

    package var messages: [String] { deliveries.map(\.message) }

    package func setBehavior(_ behavior: @escaping Behavior) {
        state.withLock { $0.behavior = behavior }
    }

    @concurrent
    private func respond(
        to request: Request,
        with writer: consuming ResponseWriter,
        on channel: any Channel
    ) async throws {
        let body = String(buffer: try await request.body.collect(upTo: 1 << 20))
        var reaction = Reaction.status(403)
        let message = message(in: body, query: request.uri.queryParameters.map { (String($0.key), String($0.value)) })
        if let message {
            reaction = await state.withLock { $0.behavior }(message)
        }

        let text: String
        switch reaction {
        case .success: text = "success"
        case .reply(let reply): text = keys.aesKey == nil ? reply : keys.encryptedReply(reply)
        case .body(let body): text = body
        case .status(let code):
            let fields: HTTPFields = [.contentLength: "0", .location: url]
            return try await writer.writeResponse(HTTPResponse(status: .init(code: code), headerFields: fields))
        case .hangUp:
            return try await channel.close()
        }

        let delivery = Delivery(message: message ?? "", eventID: request.headers[HTTPField.Name("X-Wxkeeper-Event")!])
        state.withLock { $0.deliveries.append(delivery) }
        let head = HTTPResponse(status: .ok, headerFields: [.contentLength: "\(text.utf8.count)"])
        var bodyWriter = try await writer.writeHead(head)
        try await bodyWriter.write(ByteBuffer(string: text))
        try await bodyWriter.finish(nil)
    }

    private func message(in body: String, query pairs: [(String, String)]) -> String? {
        let query = Dictionary(pairs) { first, _ in first }
        guard keys.aesKey == nil else {
            return keys.decrypt(
                body,
                signature: query["msg_signature"],
                timestamp: query["timestamp"],
                nonce: query["nonce"]
            )
        }
        let expected = keys.signature(query["timestamp", default: ""], query["nonce", default: ""])
        return query["signature"] == expected ? body : nil
    }
}
