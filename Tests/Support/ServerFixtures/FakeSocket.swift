import NIOCore

/// Adds socket behaviour that `EmbeddedChannel` lacks: backpressure, half-closure and tracking of read requests.
final class FakeSocket: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer

    private struct Write {
        let bytes: ByteBuffer
        let promise: EventLoopPromise<Void>?
    }

    /// The bytes that have been sent.
    var output: ArraySlice<UInt8> = []
    var wantsInput = false
    /// While this is true, writes stay pending.
    var isFull = false {
        didSet { sendPendingWrites() }
    }
    private(set) var isOutputClosed = false
    private(set) var largestBufferCapacity = 0
    private var pendingWrites: [Write] = []

    func read(context: ChannelHandlerContext) {
        wantsInput = true
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        let bytes = Self.unwrapOutboundIn(data)
        largestBufferCapacity = max(largestBufferCapacity, bytes.storageCapacity)
        pendingWrites.append(Write(bytes: bytes, promise: promise))
    }

    func flush(context: ChannelHandlerContext) {
        sendPendingWrites()
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if mode == .output {
            isOutputClosed = true
            promise?.succeed()
            return
        }
        while !pendingWrites.isEmpty {
            pendingWrites.removeFirst().promise?.fail(ChannelError.ioOnClosedChannel)
        }
        context.close(promise: promise)
    }

    private func sendPendingWrites() {
        while !isFull, !pendingWrites.isEmpty {
            let write = pendingWrites.removeFirst()
            output += write.bytes.readableBytesView
            write.promise?.succeed()
        }
    }
}
