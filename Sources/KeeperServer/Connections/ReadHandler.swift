import Basics
import HTTPTypes
import KeeperHTTP
import NIOCore
import NIOHTTP1

/// Answers reads of tokens and tickets on the event loop, and passes every other request on to the router.
///
/// A read needs nothing but memory, so the router's task and its two changes of thread would be most of its cost. The
/// `ReadResponder` runs the same functions as the routes do, so it does not matter to a caller who answers.
final class ReadHandler: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    /// A request that is held back from the router until its end.
    private struct HeldRequest {
        let head: HTTPRequestHead
        let route: Route
        var body: [UInt8] = []
    }

    private let connection: Connection
    private let reads: ReadResponder
    private var held: HeldRequest?

    init(for connection: Connection, reads: ReadResponder) {
        self.connection = connection
        self.reads = reads
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let part = Self.unwrapInboundIn(data)
        if case .head(let head) = part {
            held = reads.route(for: head).map { HeldRequest(head: head, route: $0) }
        }
        guard held != nil else { return context.fireChannelRead(data) }

        switch part {
        case .head: break
        case .body(let bytes): held?.body += bytes.readableBytesView
        case .end: answerHeldRequest(context)
        }
    }

    private func answerHeldRequest(_ context: ChannelHandlerContext) {
        guard let request = held else { return }
        held = nil
        guard let response = reads.respond(to: request.head, body: request.body, at: request.route, on: connection)
        else {
            context.fireChannelRead(Self.wrapInboundOut(.head(request.head)))
            context.fireChannelRead(Self.wrapInboundOut(.body(ByteBuffer(bytes: request.body))))
            context.fireChannelRead(Self.wrapInboundOut(.end(nil)))
            return
        }
        response.write { context.write(Self.wrapOutboundOut($0), promise: nil) }
        context.flush()
    }
}

extension JSONResponse {
    /// Hands over the response in the three parts that NIO's encoder takes.
    func write(to writer: (HTTPServerResponsePart) -> Void) {
        let framing = [("Content-Type", Self.contentType), ("Content-Length", String(body.readableBytes))]
        let head = HTTPResponseHead(
            version: .http1_1,
            status: HTTPResponseStatus(statusCode: status.code),
            headers: HTTPHeaders(framing + headers)
        )
        writer(.head(head))
        writer(.body(.byteBuffer(body)))
        writer(.end(nil))
    }
}
