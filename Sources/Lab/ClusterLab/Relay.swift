import NIOCore
import NIOPosix
import Synchronization

/// A TCP relay on the loopback that can be cut like a cable: bytes vanish, and neither side is told.
package final class Relay: Sendable {
    package let port: Int
    private let state = Mutex(State())

    private struct State {
        var isCut = false
        var channels: [ObjectIdentifier: any Channel] = [:]
    }

    /// Forwards a port of the sandbox to `target` until the sandbox ends.
    package init(to target: Int, in sandbox: Sandbox) async throws {
        port = try sandbox.port()
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { near in
                ClientBootstrap(group: near.eventLoop)
                    .channelInitializer { far in far.pipeline.addHandler(Forwarder(relay: self, partner: near)) }
                    .connect(host: "127.0.0.1", port: target)
                    .flatMap { far in near.pipeline.addHandler(Forwarder(relay: self, partner: far)) }
            }
            .bind(host: "127.0.0.1", port: port).get()
        sandbox.atEnd {
            listener.close(promise: nil)
            self.closeConnections()
        }
    }

    /// Drops everything until ``heal()``.
    package func cut() { state.withLock { $0.isCut = true } }

    /// Ends a cut, and closes the connections that may have lost bytes in it.
    package func heal() {
        if state.withLock({ exchange(&$0.isCut, with: false) }) { closeConnections() }
    }

    private func closeConnections() {
        for channel in state.withLock(\.channels).values { channel.close(promise: nil) }
    }

    /// Has no backpressure, so it is not for large bodies.
    private final class Forwarder: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer
        let relay: Relay
        let partner: any Channel

        init(relay: Relay, partner: any Channel) { (self.relay, self.partner) = (relay, partner) }

        func handlerAdded(context: ChannelHandlerContext) {
            let channel = context.channel
            relay.state.withLock { $0.channels[ObjectIdentifier(self)] = channel }
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            if !relay.state.withLock(\.isCut) { partner.writeAndFlush(unwrapInboundIn(data), promise: nil) }
        }

        func handlerRemoved(context: ChannelHandlerContext) {
            relay.state.withLock { $0.channels[ObjectIdentifier(self)] = nil }
            if !relay.state.withLock(\.isCut) { partner.close(promise: nil) }
        }
    }
}
