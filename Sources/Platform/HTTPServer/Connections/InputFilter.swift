import Basics
import NIOCore

/// Stands in front of NIO's decoder, for the few things that must be done to bytes before they are parsed.
///
/// It tells the `ExchangeHandler` that bytes have arrived, which starts the time for a head and bounds its size. Once
/// no more requests will be served, it drops the input, so that a refused upload costs next to nothing.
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

    /// PHP's curl sends Chinese in a query as it is, and NIO's decoder refuses a target that is not ASCII.
    ///
    /// Only the bytes before the first line feed change. A head ends with a line feed, so they cannot be part of a
    /// body, whose length must stay as announced.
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
