import Basics
import Certificates
import Glibc
import KeeperCore
import NIOCore
import NIOPosix
import NIOSSL
import RedisClient

/// One connection to one server.
///
/// It never reconnects and never repeats a command.
@StoreActor final class RedisConnection {
    /// Finds the IP addresses of a host name.
    typealias Lookup = @Sendable (String) async throws -> [String]

    /// The time limit of each step of connecting, and of background commands.
    nonisolated static let timeout = Duration.seconds(1)
    nonisolated static let dns: Lookup = { try await HostNames.shared.addresses(of: $0, within: timeout / 2) }

    nonisolated let id = UInt64.random(in: 0 ... .max)
    nonisolated let endpoint: RedisEndpoint
    /// Nil means plain TCP.
    nonisolated let tls: RedisTLS?
    /// The IP address that the endpoint's host led to.
    nonisolated let ip: String
    private let handler: NIOLoopBound<RedisChannelHandler>
    private var isRetired = false

    /// Whether new commands should be sent here.
    var isUsable: Bool { !isRetired && handler.value.end == nil }

    /// Connects and logs in.
    init(to endpoint: RedisEndpoint, tls: RedisTLS?, lookup: Lookup = dns) async throws(StoreError) {
        self.endpoint = endpoint
        self.tls = tls
        do {
            let addresses = endpoint.hasHostName ? try await lookup(endpoint.host) : [endpoint.host]
            let (channel, handler) = try await Self.connect(to: endpoint, at: addresses, tls: tls?.context())
            (ip, self.handler) = (channel.remoteAddress?.ipAddress ?? endpoint.host, handler)
        } catch {
            throw endpoint.failure(causedBy: .unreachable(Self.reason(error)))
        }
        try await logIn()
    }

    /// Sends one command; an error reply is thrown as `rejected`.
    @discardableResult
    func send(
        _ command: RedisCommand,
        before deadline: Deadline = .now + timeout
    ) async throws(StoreError)
        -> RedisReply
    {
        try await pipeline([command], before: deadline)[0].get()
    }

    /// Sends commands in one round trip and returns a reply for each, error replies included.
    func pipeline(_ commands: [RedisCommand], before deadline: Deadline) async throws(StoreError) -> [RedisReply] {
        guard !commands.isEmpty else { return [] }
        return try await withCheckedContinuation { handler.value.send(commands, before: deadline, for: $0) }.get()
    }

    /// Subscribes to a channel; doing so again only shows that the connection still works.
    func subscribe(to channel: String, onMessage: @escaping @Sendable () -> Void) async throws(StoreError) {
        let isNew = handler.value.onMessage == nil
        handler.value.onMessage = onMessage
        try await send(["SUBSCRIBE", channel])
        // Messages may have been missed until now.
        if isNew { onMessage() }
    }

    /// Closes the connection once the commands under way have had time to finish.
    func retire() {
        isRetired = true
        StoreActor.loop.scheduleTask(in: TimeAmount(Self.timeout)) { [handler] in
            handler.value.close()
        }
    }

    func close() { handler.value.close() }

    // MARK: Connecting

    private func logIn() async throws(StoreError) {
        // Any reply also shows that both sides accepted the TLS handshake.
        let greeting = endpoint.password.map { ["AUTH", endpoint.user, $0.reveal()].compactMap(\.self) } ?? ["PING"]
        do throws(StoreError) {
            try await send(greeting)
            if endpoint.database != 0 { try await send(["SELECT", "\(endpoint.database)"]) }
        } catch {
            defer { close() }
            if case .rejected = error { throw error }
            throw endpoint.failure(causedBy: handler.value.end ?? error)
        }
    }

    private nonisolated static func connect(
        to endpoint: RedisEndpoint,
        at addresses: [String],
        tls: TLSClientContext?
    ) async throws -> (any Channel, NIOLoopBound<RedisChannelHandler>) {
        try await ClientBootstrap(group: StoreActor.loop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            // Firewalls forget idle connections after minutes; Linux would send its first probe after two hours.
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 60)
            .connectTimeout(TimeAmount(timeout))
            .resolver(KnownAddresses(all: addresses.compactMap { try? .init(ipAddress: $0, port: endpoint.port) }))
            .connect(host: endpoint.host, port: endpoint.port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    let (pipeline, handler) = (channel.pipeline.syncOperations, RedisChannelHandler())
                    if let tls {
                        try pipeline.addHandler(tls.makeHandler(host: endpoint.host))
                    }
                    try pipeline.addHandler(handler)
                    return (channel, NIOLoopBound(handler, eventLoop: channel.eventLoop))
                }
            }
    }

    private static func reason(_ error: any Error) -> ConnectionFailure {
        switch error {
        case is HostNames.Failure: .hostUnknown
        case let failure as TLSFailure: failure.connectionFailure
        case let error as NIOConnectionError:
            error.connectionErrors.last.map { reason($0.error) } ?? .hostUnknown
        case let error as IOError where error.errnoCode == ECONNREFUSED: .refused
        case ChannelError.connectTimeout: .noAnswer
        default: .systemError(Excerpt("\(error)"))
        }
    }
}

extension RedisEndpoint {
    var hasHostName: Bool { (try? SocketAddress(ipAddress: host, port: 0)) == nil }

    fileprivate func failure(causedBy cause: StoreError) -> StoreError {
        .unreachable(.server(address: address, cause: cause))
    }
}

/// Hands NIO addresses that were already looked up, so that it tries them side by side.
private struct KnownAddresses: Resolver, Sendable {
    let all: [SocketAddress]

    func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { addresses(of: .inet) }
    func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> { addresses(of: .inet6) }
    func cancelQueries() {}

    private func addresses(of family: NIOBSDSocket.ProtocolFamily) -> EventLoopFuture<[SocketAddress]> {
        StoreActor.loop.makeSucceededFuture(all.filter { $0.protocol == family })
    }
}
