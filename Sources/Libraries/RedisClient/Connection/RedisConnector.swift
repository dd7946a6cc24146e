import Basics
package import Certificates
import Glibc
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import Threads

/// Opens Redis connections.
///
/// All connections share a TLS context, so renewed certificates apply to the server and every sentinel.
package final class RedisConnector: Sendable {
    /// Resolves a host name to IP addresses.
    package typealias Lookup = @Sendable (String) async throws -> [String]

    private struct TLS {
        let settings: TLSClientSettings
        /// The context is created in advance, because that may read the disk and must not delay commands.
        ///
        /// It is nil if that failed at startup. Each connection then tries again, and reports the failure.
        var context: TLSClientContext?
    }

    /// Uses the system resolver.
    package static let systemLookup: Lookup = { host in
        try await HostNames.shared.addresses(of: host, within: RedisConnection.timeout / 2)
    }

    /// Firewalls drop idle connections after minutes, and Linux would send its first probe only after two hours.
    private static let keepAliveSeconds: SocketOptionValue = 60

    let lookup: Lookup
    private let onOutOfMemory: @Sendable () -> Void
    private let tls: Mutex<TLS?>

    /// Creates a connector.
    ///
    /// Pass nil for `tls` to use plain TCP.
    ///
    /// `onOutOfMemory` is called whenever one of its connections gets an `OOM` error.
    package init(
        tls settings: TLSClientSettings?,
        lookup: @escaping Lookup = systemLookup,
        onOutOfMemory: @escaping @Sendable () -> Void = {}
    ) {
        self.onOutOfMemory = onOutOfMemory
        self.lookup = lookup
        tls = Mutex(settings.map { TLS(settings: $0, context: try? TLSClientContext($0)) })
    }

    /// Uses these certificates for new connections.
    ///
    /// This does not enable TLS on a plain TCP connector.
    ///
    /// - Throws: If the certificates are unusable. The previous ones then stay in use.
    package func renewTLS(_ settings: TLSClientSettings) throws {
        let context = try TLSClientContext(settings)
        tls.withLock { tls in
            guard tls != nil else { return }
            tls = TLS(settings: settings, context: context)
        }
    }

    /// Connects to the endpoint and authenticates.
    ///
    /// Pass `ipAddress` to skip the DNS lookup. TLS still verifies the endpoint's host name.
    ///
    /// - Throws: `errorReply` if the server rejects the login, and `cannotConnect` for any other error.
    @RedisActor package func connect(
        to endpoint: RedisEndpoint,
        at ipAddress: String? = nil
    ) async throws(RedisError) -> RedisConnection {
        let socket: Socket
        do {
            let addresses = try await addresses(of: endpoint, pinnedTo: ipAddress)
            socket = try await Self.openSocket(to: endpoint, at: addresses, tls: tlsContext())
        } catch {
            throw .cannotConnect(address: endpoint.address, cause: RedisError(connecting: error))
        }

        let peer = socket.channel.remoteAddress?.ipAddress ?? endpoint.host
        let connection = RedisConnection(to: endpoint, at: peer, handler: socket.handler, onOutOfMemory: onOutOfMemory)
        try await connection.logIn()
        return connection
    }

    private func addresses(of endpoint: RedisEndpoint, pinnedTo ipAddress: String?) async throws -> [String] {
        guard endpoint.hasHostName else { return [endpoint.host] }
        if let ipAddress { return [ipAddress] }
        return try await lookup(endpoint.host)
    }

    private func tlsContext() throws -> TLSClientContext? {
        try tls.withLock { tls in
            guard let current = tls else { return nil }
            let context = try current.context ?? TLSClientContext(current.settings)
            tls?.context = context
            return context
        }
    }

    private static func openSocket(
        to endpoint: RedisEndpoint,
        at addresses: [String],
        tls: TLSClientContext?
    ) async throws -> Socket {
        let bootstrap = ClientBootstrap(group: RedisActor.thread.loop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: keepAliveSeconds)
            .connectTimeout(TimeAmount(RedisConnection.timeout))
            .resolver(KnownAddresses(addresses, port: endpoint.port))

        return try await bootstrap.connect(host: endpoint.host, port: endpoint.port) { channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline = channel.pipeline.syncOperations
                if let tls {
                    try pipeline.addHandler(tls.makeHandler(host: endpoint.host))
                }
                let handler = RedisChannelHandler()
                try pipeline.addHandler(handler)
                return Socket(channel: channel, handler: NIOLoopBound(handler, eventLoop: channel.eventLoop))
            }
        }
    }
}

/// A connection that has not authenticated yet.
private struct Socket: Sendable {
    let channel: any Channel
    let handler: NIOLoopBound<RedisChannelHandler>
}

/// Gives NIO addresses that are already resolved, so that it can race them with Happy Eyeballs (RFC 8305).
private struct KnownAddresses: Resolver, Sendable {
    private let addresses: [SocketAddress]

    init(_ ipAddresses: [String], port: Int) {
        addresses = ipAddresses.compactMap { try? SocketAddress(ipAddress: $0, port: port) }
    }

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
        resolve(for: .inet)
    }

    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
        resolve(for: .inet6)
    }

    func cancelQueries() {}

    private func resolve(for family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<[SocketAddress]> {
        RedisActor.thread.loop.makeSucceededFuture(addresses.filter { $0.protocol == family })
    }
}

extension RedisError {
    /// Classifies an error from looking up a host, setting up TLS or opening a socket.
    fileprivate init(connecting error: any Error) {
        switch error {
        case is HostNames.Failure:
            self = .hostUnknown
        case let failure as TLSFailure:
            self = .tls(failure)
        case let attempts as NIOConnectionError:
            // NIO lists an error for each address that it has tried.
            self = attempts.connectionErrors.last.map { RedisError(connecting: $0.error) } ?? .hostUnknown
        case ChannelError.connectTimeout:
            self = .noResponse
        default:
            self = RedisError(socketError: error)
        }
    }
}
