import HTTPTypes
import NIOCore
import NIOHTTP1

/// Serves token and ticket reads on the event loop, and forwards every other request to the router.
///
/// A read is served from memory, so the router's task and its two thread hops would be most of the cost. The
/// `ReadResponder` calls the same functions as the routes, so callers get the same response either way.
final class ReadHandler: ChannelInboundHandler {
    typealias InboundIn = ExchangeHandler.RequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let connection: Connection
    /// Nil on a port that does not serve tokens.
    private let reads: ReadResponder?
    /// The current request, if it is a read that we are holding back from the router.
    private var pending: ReadResponder.PendingRead?

    init(for connection: Connection, reads: ReadResponder?) {
        self.connection = connection
        self.reads = reads
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let request):
            pending = reads?.begin(request)
            if pending == nil {
                forward(.head(request.head), context)
            }
        case .body(let bytes):
            guard let read = pending else { return forward(.body(bytes), context) }
            read.body += bytes.readableBytesView
        case .end:
            guard let read = pending else { return forward(.end(nil), context) }
            pending = nil
            handle(read, context)
        }
    }

    private func handle(_ read: ReadResponder.PendingRead, _ context: ChannelHandlerContext) {
        if let response = reads?.respond(to: read, on: connection) {
            response.write { context.write(wrapOutboundOut($0), promise: nil) }
            context.flush()
        } else {
            forward(.head(read.request.head), context)
            forward(.body(ByteBuffer(bytes: read.body)), context)
            forward(.end(nil), context)
        }
    }

    private func forward(_ part: HTTPServerRequestPart, _ context: ChannelHandlerContext) {
        context.fireChannelRead(wrapInboundOut(part))
    }
}

extension JSONResponse {
    /// Passes the response to `writer` as the three parts that NIO's encoder expects.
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
