import HTTPTypes
import HummingbirdCore
import KeeperCore
import Logging
import NIOCore
import NIOEmbedded
import NIOHTTPTypes

@testable import KeeperHTTP

/// One connection up to where tasks would begin, and what stands in their place.
struct ReadConnection {
    /// All that was answered, but for dates.
    struct Answers: Equatable, CustomStringConvertible {
        var bytes: [UInt8] = []
        var isClosed = false
        /// How many requests were left to the ordinary way.
        var others = 0

        var description: String {
            "\(String(decoding: bytes, as: UTF8.self).debugDescription), \(others) others, closed \(isClosed)"
        }
    }

    private let channel = EmbeddedChannel()
    private let end = OrdinaryWay()

    init(_ cache: ReadCache, recognises: Bool) throws {
        var logger = Logger(label: "corpus")
        logger.logLevel = .critical
        let progress = Connections(most: 1, log: RateLimitedLog(logger)).admit(channel)
        let decoder = RequestDecoder(limits: PipelineStart.limits)
        let (duties, reader) = (ProtocolHandler(decoder, node: NodeName("a")), ReadHandler(cache))
        let operations = channel.pipeline.syncOperations
        if recognises {
            let repeats = RepeatHandler(progress, cache)
            repeats.stands(before: reader, duties)
            try operations.addHandler(repeats)
        }
        // Where reads are answered: before Hummingbird's own, which counts the requests that it gets.
        try operations.addHandlers(
            PipelineStart.handlers(decoder, duties, nil, progress)
                + [reader, HTTPConnectionStateHandler(logger: logger), end])
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
    }

    /// Says all of it, and ends the connection.
    func answers(to pieces: [ArraySlice<UInt8>]) throws -> Answers {
        defer { _ = try? channel.finish(acceptAlreadyClosed: true) }
        var answers = Answers()
        for piece in pieces {
            // Fails if the connection was closed, which is seen below.
            _ = try? channel.writeInbound(ByteBuffer(bytes: piece))
            while let part = try channel.readOutbound(as: ByteBuffer.self) { answers.bytes += part.readableBytesView }
        }
        answers.bytes = Self.undated(answers.bytes)
        answers.isClosed = !channel.isActive
        answers.others = end.count
        return answers
    }

    private static func undated(_ bytes: [UInt8]) -> [UInt8] {
        let (name, length) = (Array("\r\nDate: ".utf8), "Sun, 06 Nov 1994 08:49:37 GMT".utf8.count)
        var rest = bytes[...]
        var kept: [UInt8] = []
        while let range = rest.firstRange(of: name) {
            kept += rest[..<range.lowerBound]
            rest = rest[range.upperBound...].dropFirst(length)
        }
        return kept + rest
    }
}

/// Answers what comes to it with what it understood; `/early` before its end.
private final class OrdinaryWay: ChannelInboundHandler {
    typealias InboundIn = HTTPRequestPart
    typealias OutboundOut = HTTPResponsePart

    private(set) var count = 0
    private var head: HTTPRequest?
    private var length = 0

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head):
            self.head = head
            length = 0
            if head.path == "/early" { answer(head, context) }
        case .body(let part): length += part.readableBytes
        case .end: if let head, head.path != "/early" { answer(head, context) }
        }
    }

    private func answer(_ head: HTTPRequest, _ context: ChannelHandlerContext) {
        count += 1
        let text = "\(head.method) \(head.path ?? "") \(head.headerFields.count) \(length)"
        let response = HTTPResponse(status: .ok, headerFields: [.contentLength: "\(text.utf8.count)"])
        context.write(wrapOutboundOut(.head(response)), promise: nil)
        if head.method != .head { context.write(wrapOutboundOut(.body(ByteBuffer(string: text))), promise: nil) }
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
    }
}
