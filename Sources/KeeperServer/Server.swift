package import Basics
import Certificates
import FoundationEssentials
import HTTPTypes
import HummingbirdCore
package import KeeperConfiguration
import KeeperCore
import KeeperMessages
package import KeeperNode
package import Logging
import NIOCore
import NIOHTTPTypes
import NIOPosix
import NIOSSL
import Synchronization

/// A node's HTTP interface: for callers, SDKs, operators and other nodes, all on one port.
///
/// A request goes through `Connection`, which lets `FastRead` answer `GET /token`, and then to its row in `routes`.
package final class KeeperServer: Sendable {
    let provider: any Provider
    let logger: Logger
    let connections: ConnectionTable
    let limiter = RateLimiter()
    let peers: Peers
    let gatewayState: Gateway
    let formerSecret: FormerSecret?
    let healthCache = HealthCache()
    let renderQueue = RenderQueue()
    /// Answers that held a token, a ticket or a signature.
    let reads = Atomic(0)
    /// Goes up after `access` has been replaced.
    let accessVersion = Atomic(0)

    private let node: NodeSettings
    private let currentAccess: Mutex<Access>
    private let tls: Mutex<ServerTLS?>
    private let headerLines = Mutex((second: 0, text: ""))
    private let refused = Mutex([401: 0, 403: 0, 429: 0])
    private let warnings = Mutex<[String: (next: NIODeadline, suppressed: Int)]>([:])

    /// Prepares a server; throws if an address of WeChat is not a URL.
    /// - Parameter formerSecret: what this node had as a single node; passes signed with it work until they expire.
    package init(
        _ configuration: Configuration,
        provider: any Provider,
        limits: ConnectionLimits = ConnectionLimits(),
        formerSecret: Secret? = nil,
        logger: Logger
    ) throws {
        (self.provider, self.logger, node) = (provider, logger, configuration.node)
        connections = ConnectionTable(limits)
        peers = Peers(secret: provider.secret)
        gatewayState = try Gateway(configuration)
        self.formerSecret = formerSecret.map { FormerSecret($0) }
        currentAccess = Mutex(Access(configuration))
        tls = Mutex(try node.tls.map(ServerTLS.init))
    }

    /// Takes clients and apps from the next request on, and the certificate from the next connection on.
    ///
    /// Turning TLS on or off needs a restart.
    package func reload(_ configuration: Configuration) {
        if node.tls != nil, let next = try? configuration.node.tls.map(ServerTLS.init) { tls.withLock { $0 = next } }
        let access = Access(configuration)
        currentAccess.withLock { $0 = access }
        accessVersion.add(1, ordering: .releasing)
    }

    /// Serves until cancelled or shut down gracefully, which finishes the requests in progress.
    /// - Throws: NIO's `IOError` if the address cannot be bound; otherwise `onListening` gets the port.
    package func run(onListening: @escaping @Sendable (Int) async -> Void) async throws {
        let respond = makeRouter()
        let channels = ChannelSetup(server: self) { (request, writer: consuming ResponseWriter, channel) in
            let response = try await respond(request, channel)
            try await writer.write(response: response.head, body: response.body)
        }
        // The table makes room for new connections; this only stops accepting while it catches up.
        let brake = MaximumAvailableConnections(connections.limits.count + 8, logger: logger)
        let configuration = ServerConfiguration(
            address: .hostname(node.listen.host, port: node.listen.port),
            backlog: 4096,
            availableConnectionsDelegate: brake
        )
        var quiet = logger
        quiet.logLevel = .error
        try await Server(
            childChannelSetup: channels,
            configuration: configuration,
            onServerRunning: { await onListening($0.localAddress?.port ?? 0) },
            eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
            logger: quiet
        ).run()
    }

    /// Returns when a shutdown has waited enough: 2 s after the last gateway call, or else after `gatewayDrain`.
    ///
    /// By then the gateway has given up on a silent WeChat. Other slow callers must not keep the process alive.
    package func waitForCalls() async throws {
        let start = ContinuousClock.now
        var lastCall = start
        while .now < min(lastCall + .seconds(2), start + gatewayState.drain) {
            try await Task.sleep(for: .milliseconds(100))
            if gatewayState.callsInFlight > 0 { lastCall = .now }
        }
    }

    var access: Access { currentAccess.withLock { $0 } }
    var readCount: Int { reads.load(ordering: .relaxed) }
    var connectionCount: Int { connections.count }
    /// Requests refused for their key, rights or rate, by HTTP status.
    var refusals: [Int: Int] { refused.withLock { $0 } }
    /// In Unix seconds; nil without TLS.
    var certificateExpiry: Int? { tls.withLock { $0?.identity.expiry } }

    /// Counts a request against the client's `limits`; throws 429 if it is one too many.
    func admit(_ client: Client, _ kind: RateLimiter.Kind) throws(Failure) {
        guard let wait = limiter.wait(for: client, kind) else { return }
        let limit = "limits.\(kind.rawValue): \(client.limits[kind] ?? 0)/s"
        let message = Message.rateLimited(client: client.id, limit: limit)
        throw Failure(.tooManyRequests, message, client: client.id, retryAfter: wait)
    }

    /// Counts and logs a failure if it is a refusal.
    func note(_ failure: Failure, from address: IPAddress, everyTime: Bool = false) {
        let isRefusal = refused.withLock { ($0[failure.status.code]? += 1) != nil }
        guard isRefusal, !failure.isRoutine else { return }
        let audit: Logger.Metadata = [
            "audit": .stringConvertible(true), "address": "\(address)", "status": "\(failure.status.code)",
        ]
        if everyTime {
            logger.log(failure.message, metadata: audit)
        } else {
            warn(failure.message, client: failure.client, audit)
        }
    }

    /// Logs what callers can cause, at most once a minute for each code and client.
    func warn(_ message: Message, client: String? = nil, _ metadata: @autoclosure () -> Logger.Metadata = [:]) {
        let (key, now) = (message.code + (client ?? ""), NIODeadline.now())
        let suppressed: Int? = warnings.withLock { warnings in
            let (next, suppressed) = warnings[key] ?? (now, 0)
            warnings[key] = now < next ? (next, suppressed + 1) : (now + .minutes(1), 0)
            return now < next ? nil : suppressed
        }
        guard let suppressed else { return }
        var metadata = metadata()
        metadata["suppressed"] = suppressed > 0 ? "\(suppressed)" : nil
        logger.log(message, metadata: metadata)
    }

    /// The header lines of every response in this Unix second.
    func commonHeaders(at second: Int) -> String {
        headerLines.withLock { cached in
            guard cached.second != second else { return cached.text }
            let date = Date(timeIntervalSince1970: Double(second)).httpDate
            let fixed = "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
            cached = (second, "Date: \(date)\r\nX-Wxkeeper-Node: \(node.id)\r\n\(fixed)")
            return cached.text
        }
    }

    /// Hummingbird's request loop on our pipeline.
    private struct ChannelSetup: HTTPChannelHandler {
        typealias Value = NIOAsyncChannel<HTTPRequestPart, HTTPResponsePart>

        let server: KeeperServer
        let responder: Responder

        func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
            channel.eventLoop.makeCompletedFuture {
                try Connection.install(on: channel, server: server, tls: server.tls.withLock { $0?.context })
                let buffering = Value.Configuration(backPressureStrategy: .init(lowWatermark: 2, highWatermark: 4))
                let value = try Value(wrappingChannelSynchronously: channel, configuration: buffering)
                // A connection accepted during shutdown is never handled, and NIO traps if it is released while open.
                channel.closeFuture.whenComplete { _ in withExtendedLifetime(value) {} }
                return value
            }
        }

        @concurrent
        func handle(value: Value, logger: Logger) async { await handleHTTP(asyncChannel: value, logger: logger) }
    }
}
