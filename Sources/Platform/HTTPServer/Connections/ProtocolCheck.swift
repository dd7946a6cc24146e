import Localization
import NIOCore

/// Checks a connection's first bytes for a protocol mismatch, and reports how to fix it.
///
/// The caller only sees a closed connection, and neither NIOSSL nor the HTTP decoder would report the real cause.
final class ProtocolCheck: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// The type of the record that opens a TLS connection (RFC 8446, 5.1).
    private static let tlsHandshake: UInt8 = 22
    /// The signatures of versions 1 and 2 of HAProxy's PROXY protocol.
    ///
    /// An HTTP request with the method `PROXY` must not match: without a response, nginx marks the node as failed.
    private static let proxySignatures = ["PROXY TCP", "PROXY UNKNOWN", "\r\n\r\n\0\r\nQUIT"]

    private let expectsTLS: Bool
    private let report: (Message) -> Void
    private var hasChecked = false

    init(expectsTLS: Bool, report: @escaping (Message) -> Void) {
        self.expectsTLS = expectsTLS
        self.report = report
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if !hasChecked, let mismatch = mismatch(in: unwrapInboundIn(data).readableBytesView, context) {
            report(mismatch)
            context.close(promise: nil)
            return
        }
        hasChecked = true
        context.fireChannelRead(data)
    }

    private func mismatch(in bytes: ByteBufferView, _ context: ChannelHandlerContext) -> Message? {
        if Self.proxySignatures.contains(where: { bytes.starts(with: $0.utf8) }) {
            return .proxyProtocol(address: peer(context))
        }
        let speaksTLS = bytes.first == Self.tlsHandshake
        guard speaksTLS != expectsTLS else { return nil }
        return speaksTLS ? .httpsOnHTTPPort(address: peer(context)) : .httpOnHTTPSPort(address: peer(context))
    }

    private func peer(_ context: ChannelHandlerContext) -> String {
        context.remoteAddress?.ipAddress ?? "?"
    }
}
