import NIOCore

/// Hands NIOSSL a large body one TLS record at a time.
///
/// NIOSSL encrypts all that is flushed together into one buffer, and keeps that buffer for as long as the connection
/// lives. Otherwise every idle connection that had once fetched a large status page would hold megabytes.
final class RecordSplitter: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// With the overhead of its record, a piece still fits into a buffer of 16 KB.
    private static let maxPieceBytes = 16_000

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        var bytes = unwrapOutboundIn(data)
        while bytes.readableBytes > Self.maxPieceBytes, let piece = bytes.readSlice(length: Self.maxPieceBytes) {
            context.writeAndFlush(wrapOutboundOut(piece), promise: nil)
        }
        context.write(wrapOutboundOut(bytes), promise: promise)
    }
}
