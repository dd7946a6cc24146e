import Basics
import NIOCore

/// Processes raw input before it reaches NIO's decoder.
///
/// It tells the `ExchangeHandler` when bytes arrive, which starts the timeout for the head and limits its size. Once
/// the connection will serve no more requests, it discards the input, so a rejected upload costs almost nothing.
final class InputFilter: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let exchanges: ExchangeHandler

    init(for exchanges: ExchangeHandler) {
        self.exchanges = exchanges
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data)
        switch exchanges.classifyInput(bytes) {
        case .head: context.fireChannelRead(wrapInboundOut(Self.escapingFirstLine(of: bytes)))
        case .body: context.fireChannelRead(data)
        case .unwanted: break
        }
    }

    /// Percent-encodes non-ASCII bytes in the request line.
    ///
    /// PHP's curl sends Chinese text in a query unescaped, and NIO's decoder rejects a target that is not ASCII. Only
    /// the bytes before the first line feed are changed. A head ends with a line feed, so those bytes cannot belong to
    /// a body, whose length must not change.
    private static func escapingFirstLine(of buffer: ByteBuffer) -> ByteBuffer {
        let bytes = buffer.readableBytesView
        let line = bytes.prefix(upTo: bytes.firstIndex(of: UInt8(ascii: "\n")) ?? bytes.endIndex)
        if line.allSatisfy({ $0 < 0x80 }) { return buffer }

        var escaped = ByteBuffer()
        escaped.writeString(line.percentEncodingNonASCII)
        escaped.writeBytes(bytes[line.endIndex...])
        return escaped
    }
}
