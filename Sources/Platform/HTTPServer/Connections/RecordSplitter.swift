import NIOCore

/// Feeds a large body to NIOSSL one TLS record at a time.
///
/// NIOSSL encrypts everything in one flush into a single buffer, and keeps that buffer for the life of the connection.
/// Without this handler, every idle connection that once loaded a large console page would hold megabytes.
final class RecordSplitter: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// Small enough that a piece and its record overhead fit in a 16 KB buffer.
    private static let maxPieceBytes = 16_000

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        var bytes = unwrapOutboundIn(data)
        while bytes.readableBytes > Self.maxPieceBytes, let piece = bytes.readSlice(length: Self.maxPieceBytes) {
            context.writeAndFlush(wrapOutboundOut(piece), promise: nil)
        }
        context.write(wrapOutboundOut(bytes), promise: promise)
    }
}
