import Glibc
import KeeperCore
import KeeperMessages
import NIOCore
import NIOHTTP1

/// The first handler of a connection: sends straight to the socket, which saves a read the cost of NIO's write queue.
///
/// Only what the kernel does not take at once goes through the queue, and later writes wait behind it.
final class SocketHandler: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// Bytes that the kernel has not taken yet.
    private(set) var unsent = 0
    /// Called when `unsent` has gone down.
    var onProgress: (() -> Void)?
    /// While true, nothing more is read from the socket.
    var isPaused = false {
        didSet { if !isPaused, exchange(&owesRead, with: false) { context?.read() } }
    }

    private var owesRead = false
    private var descriptor: CInt = -1
    private var context: ChannelHandlerContext?

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: CInt.self) { descriptor = $0 }
    }

    func handlerRemoved(context: ChannelHandlerContext) { (self.context, onProgress) = (nil, nil) }

    func read(context: ChannelHandlerContext) {
        if isPaused { owesRead = true } else { context.read() }
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        send(Self.unwrapOutboundIn(data), promise: promise)
    }

    func flush(context: ChannelHandlerContext) {}

    func send(_ bytes: ByteBuffer, promise: EventLoopPromise<Void>? = nil) {
        // Once the channel is inactive, its descriptor may belong to another connection.
        guard let context, context.channel.isActive else { return promise?.fail(ChannelError.ioOnClosedChannel) ?? () }
        var sent = 0
        if unsent == 0 {
            sent = unsafe bytes.withUnsafeReadableBytes {
                max(0, unsafe Glibc.send(descriptor, $0.baseAddress, $0.count, CInt(MSG_NOSIGNAL)))
            }
            if sent == bytes.readableBytes { return promise?.succeed() ?? () }
        }
        var rest = bytes
        rest.moveReaderIndex(forwardBy: sent)
        unsent += rest.readableBytes
        context.writeAndFlush(Self.wrapOutboundOut(rest)).assumeIsolated().whenComplete { [rest] result in
            self.unsent -= rest.readableBytes
            promise?.completeWith(result)
            context.eventLoop.assumeIsolated().execute { self.onProgress?() }
        }
    }

    /// Sets how many bytes are read at a time; the kernel keeps a few times as many for a caller that does not read.
    func setBufferSize(_ bytes: Int) {
        let options = context?.channel.syncOptions
        try? options?.setOption(.maxMessagesPerRead, value: 1)
        try? options?.setOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: bytes))
        try? options?.setOption(.tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT)), value: 8 * bytes)
    }
}

/// Recognises a caller that speaks the wrong protocol by its first bytes, and otherwise removes itself.
final class ProtocolCheck: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let expectsTLS: Bool
    private let report: (Message) -> Void

    init(expectsTLS: Bool, report: @escaping (Message) -> Void) {
        (self.expectsTLS, self.report) = (expectsTLS, report)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = Self.unwrapInboundIn(data).readableBytesView
        let isTLS = bytes.first == 0x16
        let isProxy = bytes.starts(with: "PROXY ".utf8) || bytes.starts(with: "\r\n\r\n\0\r\nQUIT".utf8)
        if isProxy || isTLS != expectsTLS {
            let address = context.remoteAddress?.ipAddress ?? "?"
            if isProxy {
                report(.proxyProtocol(address: address))
            } else {
                report(isTLS ? .httpsOnHTTPPort(address: address) : .httpOnHTTPSPort(address: address))
            }
            return context.close(promise: nil)
        }
        context.fireChannelRead(data)
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }
}

/// Feeds NIO's decoder on demand and never past the end of a request, so that pipelined requests wait as bytes.
final class RequestDecoder: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = HTTPServerRequestPart

    /// Called when bytes have arrived.
    var onInput: (() -> Void)?
    /// Bytes decoded since the last head, request or streamed piece of a body; the next handler resets it.
    var framingBytes = 0

    private var decoder = RequestDecoder.makeDecoder()
    private var context: ChannelHandlerContext?
    private var input: ByteBuffer?
    /// The start of `input` that the decoder has seen but still needs: an incomplete header.
    private var seen = 0
    private var lastFourBytes: UInt32 = 0
    private var bodyLeft = 0
    private var isUpgrade = false
    private var isSpent = false
    private var isInRequestLine = true

    var bufferedBytes: Int { input?.capacity ?? 0 }
    var hasInput: Bool { input?.readableBytes ?? 0 > seen }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        decoder.decoderAdded(context: context)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        decoder.decoderRemoved(context: context)
        (self.context, onInput) = (nil, nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if input == nil {
            input = Self.unwrapInboundIn(data)
        } else {
            input?.discardReadBytes()
            input?.writeImmutableBuffer(Self.unwrapInboundIn(data))
        }
        onInput?()
    }

    func channelReadComplete(context: ChannelHandlerContext) {}

    func beginBody(of head: RequestHead) { (bodyLeft, isUpgrade) = (head.contentLength, head.offersUpgrade) }

    /// NIO's decoder stops after an `Upgrade` that nobody accepted, and Java's HttpClient sends one with every request.
    func endRequest() { (isSpent, isInRequestLine) = (isUpgrade, true) }

    /// Between requests: offers the next one to `answer` if it is a plain read, and drops it if that returns true.
    func skipPlainRead(if answer: (String, RequestHead) -> Bool) -> Bool {
        let read = unsafe input?.withUnsafeReadableBytes {
            let bytes = unsafe $0.assumingMemoryBound(to: UInt8.self)
            return unsafe RequestHead.scanPlainRead(bytes.span)
        }
        guard let read, answer(read.target, read.head) else { return false }
        if input?.readableBytes == read.length { input = nil } else { input?.moveReaderIndex(forwardBy: read.length) }
        return true
    }

    /// Between requests: drops the line end that some programs send after a body, which starts no request.
    func skipStrayLineEnd() -> Bool {
        guard input?.readableBytes ?? 0 <= 4, input?.readableBytesView.allSatisfy("\r\n".utf8.contains) == true else {
            return false
        }
        discardInput()
        return true
    }

    func discardInput() { (input, seen) = (nil, 0) }

    /// Passes the next head, or the next part of a body, to the next handler.
    func decodeNext() throws {
        guard let context, var buffer = input.take() else { return }
        if isInRequestLine { encodeRequestLine(in: &buffer) }
        let count = bodyLeft > 0 ? min(bodyLeft, buffer.readableBytes) : endOfEmptyLine(in: buffer)
        guard var piece = buffer.getSlice(at: buffer.readerIndex, length: count) else { return }
        bodyLeft = max(0, bodyLeft - count)
        framingBytes += count - seen
        _ = try decoder.decode(context: context, buffer: &piece)
        // The decoder's own limits overlook white space and chunk extensions.
        guard framingBytes <= RequestHead.maxBytes else { throw HTTPParserError.headerOverflow }
        seen = piece.readableBytes
        buffer.moveReaderIndex(forwardBy: count - seen)
        if buffer.readableBytes > 0 { input = buffer }
        if isSpent {
            decoder.decoderRemoved(context: context)
            (decoder, isSpent) = (Self.makeDecoder(), false)
            decoder.decoderAdded(context: context)
        }
    }

    /// PHP's curl sends Chinese in a query as it is, which NIO's decoder would refuse.
    private func encodeRequestLine(in buffer: inout ByteBuffer) {
        let bytes = buffer.readableBytesView
        let line = bytes.dropFirst(seen).prefix { $0 != UInt8(ascii: "\n") }
        isInRequestLine = line.endIndex == bytes.endIndex
        guard line.contains(where: { $0 >= 0x80 }) else { return }
        let digits = Array("0123456789ABCDEF".utf8)
        var encoded = Array(bytes.prefix(seen))
        for byte in line {
            encoded.append(byte < 0x80 ? byte : UInt8(ascii: "%"))
            guard byte >= 0x80 else { continue }
            encoded.append(digits[Int(byte >> 4)])
            encoded.append(digits[Int(byte & 15)])
        }
        buffer = ByteBuffer(bytes: encoded + bytes[line.endIndex...])
    }

    /// Heads and chunked bodies both end with an empty line; without one, this is the end of the buffer.
    private func endOfEmptyLine(in buffer: ByteBuffer) -> Int {
        var (index, window) = (seen, lastFourBytes)
        unsafe buffer.withUnsafeReadableBytes { bytes in
            while index < bytes.count, window != 0x0D0A_0D0A {
                window = window << 8 | UInt32(unsafe bytes[index])
                index += 1
            }
        }
        lastFourBytes = window == 0x0D0A_0D0A ? 0 : window
        return index
    }

    private static func makeDecoder() -> HTTPRequestDecoder {
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldCount = RequestHead.maxHeaderCount
        return HTTPRequestDecoder(limitConfiguration: limits)
    }
}
