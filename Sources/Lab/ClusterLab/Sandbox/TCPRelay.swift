import NIOCore
import NIOPosix
import Synchronization

/// A loopback TCP relay that can simulate a network partition by silently dropping traffic.
///
/// It has no backpressure, so do not use it for large bodies.
package final class TCPRelay: Sendable {
    package let port: Int
    private let isCutNow = Atomic(false)
    private let target: Atomic<Int>
    private let channels = Mutex<[ObjectIdentifier: any Channel]>([:])

    /// Forwards a sandbox port to the port `target` until the sandbox is torn down.
    package init(to target: Int, in sandbox: Sandbox) async throws {
        self.target = Atomic(target)
        port = try sandbox.port()
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { incoming in self.connect(incoming) }
            .bind(host: "127.0.0.1", port: port)
            .get()

        sandbox.onTearDown {
            listener.close(promise: nil)
            self.closeConnections()
        }
    }

    /// Forwards new connections to another port, without affecting open ones.
    package func redirect(to port: Int) {
        target.store(port, ordering: .sequentiallyConsistent)
    }

    /// Drops everything until ``heal()``.
    package func cut() {
        isCutNow.store(true, ordering: .sequentiallyConsistent)
    }

    /// Resumes forwarding, and closes existing connections because they may have lost data.
    package func heal() {
        guard isCut else { return }
        isCutNow.store(false, ordering: .sequentiallyConsistent)
        closeConnections()
    }

    private var isCut: Bool { isCutNow.load(ordering: .sequentiallyConsistent) }

    private func connect(_ incoming: any Channel) -> EventLoopFuture<Void> {
        ClientBootstrap(group: incoming.eventLoop)
            .channelInitializer { outgoing in outgoing.pipeline.addHandler(Forwarder(relay: self, to: incoming)) }
            .connect(host: "127.0.0.1", port: target.load(ordering: .sequentiallyConsistent))
            .flatMap { outgoing in incoming.pipeline.addHandler(Forwarder(relay: self, to: outgoing)) }
    }

    private func closeConnections() {
        let open = channels.withLock { Array($0.values) }
        for channel in open {
            channel.close(promise: nil)
        }
    }

    /// Forwards data and close events to the peer channel.
    private final class Forwarder: ChannelInboundHandler, Sendable {
        typealias InboundIn = ByteBuffer

        private let relay: TCPRelay
        private let peer: any Channel

        init(relay: TCPRelay, to peer: any Channel) {
            self.relay = relay
            self.peer = peer
        }

        func handlerAdded(context: ChannelHandlerContext) {
            let channel = context.channel
            relay.channels.withLock { $0[ObjectIdentifier(self)] = channel }
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard !relay.isCut else { return }
            peer.writeAndFlush(unwrapInboundIn(data), promise: nil)
        }

        func handlerRemoved(context: ChannelHandlerContext) {
            relay.channels.withLock { $0[ObjectIdentifier(self)] = nil }
            guard !relay.isCut else { return }
            peer.close(promise: nil)
        }
    }
}
