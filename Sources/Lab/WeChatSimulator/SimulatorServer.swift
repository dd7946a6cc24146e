import Certificates
import FoundationEssentials
import Glibc
import HTTPTypes
import HummingbirdCore
package import KeeperCore
import Logging
import NIOCore
import NIOPosix
import NIOSSL
import ServiceLifecycle
import Synchronization

/// The simulated WeChat on a socket, with its control API under `/simulator/`.
///
/// It has no authentication and shows every token that it issued, so keep it on a loopback address.
package final class SimulatorServer: Sendable {
    private let machine: Mutex<SimulatedWeChat>
    private let sockets = Mutex(Sockets())
    private let started = ContinuousClock.now
    private let host: String
    private let latency: Duration
    private let hasTLS: Bool

    private struct Sockets {
        var port = 0
        var count = 0
        /// The latest call on each open connection.
        var calls: [ObjectIdentifier: Int] = [:]
    }

    private init(_ machine: SimulatedWeChat, host: String, latency: Duration, hasTLS: Bool) {
        self.machine = Mutex(machine)
        (self.host, self.latency, self.hasTLS) = (host, latency, hasTLS)
    }

    /// Serves while `body` runs; throws if it cannot listen or read the PEM files of `tls`.
    ///
    /// Port 0 picks a free port. `latency` is the round-trip time: every call takes one, and the first call on a
    /// connection one more for TCP and one for TLS.
    package static func run<Result>(
        apps: [SimulatedApp],
        lifetime: Duration = .seconds(7200),
        overlap: Duration = .seconds(300),
        host: String = "127.0.0.1",
        port: Int = 0,
        latency: Duration = .zero,
        tls: (certificate: String, key: String)? = nil,
        _ body: (SimulatorServer) async throws -> Result
    ) async throws -> Result {
        var machine = SimulatedWeChat(
            lifetime: lifetime,
            overlap: overlap,
            seed: .random(in: 0...UInt64.max),
            startTime: .seconds(Date().timeIntervalSince1970)
        )
        for app in apps { machine.put(app) }
        let simulator = SimulatorServer(machine, host: host, latency: latency, hasTLS: tls != nil)

        let context = try tls.map { files in
            try TLSIdentity(reading: .init(certificate: files.certificate, key: files.key)).makeServerContext()
        }
        let builder = HTTPServerBuilder { ChannelSetup(tls: context, responder: $0) }
        let (ports, listening) = AsyncThrowingStream.makeStream(of: Int.self)
        let server = try builder.buildServer(
            configuration: .init(address: .hostname(host, port: port), backlog: 4096),
            eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "simulator") { _ in SwiftLogNoOpLogHandler() },
            responder: { try await simulator.respond(to: $0, with: $1, on: $2) },
            onServerRunning: { listening.yield($0.localAddress?.port ?? port) }
        )

        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                do { try await server.run() } catch { listening.finish(throwing: error) }
            }
            defer { group.cancelAll() }
            guard let port = try await ports.first(where: { @Sendable _ in true }) else { throw CancellationError() }
            simulator.sockets.withLock { $0.port = port }
            return try await body(simulator)
        }
    }

    // MARK: Observing

    /// The port it listens on.
    package var port: Int { sockets.withLock { $0.port } }
    /// The base URL, without a trailing slash.
    package var url: String { "\(hasTLS ? "https" : "http")://\(host.contains(":") ? "[\(host)]" : host):\(port)" }
    /// The time on the log's clock, which starts with the simulator.
    package var now: Instant { Instant(.now - started) }
    /// How many connections have carried a call so far.
    package var connections: Int { sockets.withLock { $0.count } }
    /// The last 100 000 calls, in order of arrival.
    package var calls: [SimulatedCall] { machine.withLock { $0.log.calls } }
    /// Rotating calls for one app that were open at the same time.
    package var overlaps: [(first: SimulatedCall, second: SimulatedCall)] { calls.overlaps }
    /// Calls that replaced a live token in the first third of its life.
    package var needlessRotations: [SimulatedCall] { calls.filter(\.isNeedless) }
    /// How often each message was delivered, by its `text.content` or else its whole body.
    package var messages: [String: Int] { machine.withLock { $0.messages } }

    /// The users' codes that more than one request has carried.
    package var repeatedCodes: [String] { machine.withLock { $0.users.repeatedCodes } }

    /// How many requests have carried a user's code, whatever became of them.
    package func arrivals(of code: String) -> Int { machine.withLock { $0.users.codes[code]?.arrivals ?? 0 } }

    /// The token last issued to an app on any line, dead or alive.
    package func token(of id: String) -> String? {
        withApp(id) { machine, app in
            app.tokenLines.compactMap { machine.newest(of: app, on: $0) }.max { $0.expiresAt < $1.expiresAt }?.value
        }
    }

    /// The ticket last issued to an app.
    package func ticket(of id: String, type: TicketType = .jsapi) -> String? {
        withApp(id) { $0.newest(of: $1, on: .ticket(type))?.value }
    }

    /// The state of a token or ticket; nil unless it is among the last 32 of its kind.
    package func standing(of credential: String) -> SimulatedWeChat.Standing? {
        machine.withLock { $0.standing(of: credential, at: now) }
    }

    /// Whether a token or ticket is accepted now.
    package func isAlive(_ credential: String) -> Bool { standing(of: credential)?.remaining ?? .zero > .zero }

    // MARK: Interfering

    /// Adds an app, or changes its settings and keeps its tokens.
    package func put(_ app: SimulatedApp) { machine.withLock { $0.put(app) } }

    /// Issues a code as `wx.login` or the OAuth page would; it is good once, for five minutes.
    package func issueCode(for id: String, openid: String = "user") -> String {
        machine.withLock { $0.issueCode(for: id, openid: openid, at: now) }
    }

    /// Kills the app's newest token on every line.
    package func revoke(_ id: String) { _ = withApp(id) { $0.revoke($1, on: $1.tokenLines) } }

    /// Fetches a classic token as another program would; the call is not logged.
    package func rotateExternally(_ id: String) { _ = withApp(id) { $0.issue(for: $1, on: .classic, at: now) } }

    /// Arms a fault; of several that match a call, the oldest strikes.
    package func arm(_ fault: SimulatedFault) { _ = machine.withLock { $0.faults.arm(fault) } }

    /// Disarms all faults; calls that already hang keep hanging.
    package func clearFaults() { machine.withLock { $0.faults.armed = [] } }

    private func withApp<Value: Sendable>(
        _ id: String,
        _ body: (inout SimulatedWeChat, SimulatedApp) -> Value?
    ) -> Value? {
        machine.withLock { machine in machine.apps[id].flatMap { body(&machine, $0) } }
    }

    // MARK: Serving

    @concurrent private func respond(
        to incoming: Request,
        with writer: consuming ResponseWriter,
        on channel: any Channel
    ) async throws {
        var request = SimulatedRequest(incoming.method.rawValue, incoming.head.path ?? "/")
        request.address = channel.remoteAddress?.ipAddress ?? ""
        request.headers["host"] = incoming.head.authority
        for field in incoming.headers { request.headers[field.name.canonicalName] = incoming.headers[field.name] }
        if incoming.headers[.expect] != nil { try await writer.writeInformationalHead(.init(status: .continue)) }
        for try await buffer in incoming.body {
            request.length += buffer.readableBytes
            if request.length <= request.bodyLimit { request.body += [UInt8](buffer: buffer) }
        }
        // The control API shows tokens, so it is closed to calls through a node's gateway.
        if request.path.hasPrefix("/simulator/"), request.headers["x-wxkeeper-node"] == nil {
            return try await control(request).write(to: writer) {}
        }

        let call = machine.withLock { $0.arrive(request, at: now) }
        let handshakes = track(call, on: channel) ? (hasTLS ? 2 : 1) : 0
        try await pause(latency * (1 + handshakes) + (call.fault?.delayBefore ?? .zero))
        let reply = machine.withLock { $0.process(request, as: call, at: now) }
        try await pause(call.fault?.delayAfter ?? .zero)

        switch call.fault?.kind {
        case .hang, .lostAnswer:
            try await withTaskCancellationHandler {
                try await channel.closeFuture.get()
            } onCancel: {
                channel.close(promise: nil)
            }
        case .resetBefore, .resetAfter:
            finish(call.sequence, as: .reset)
            try await (channel as? any SocketOptionProvider)?.setSoLinger(linger(l_onoff: 1, l_linger: 0)).get()
            try await channel.close()
        case let kind:
            var payload = Payload(reply, fault: kind)
            // NIO reads nothing after a request for an upgrade, which Java's HttpClient always sends.
            if request.headers["upgrade"] != nil { payload.head.headerFields[.connection] = "close" }
            // The call ends just before its last byte leaves, so a caller that waits never overlaps with itself.
            try await payload.write(to: writer) {
                finish(call.sequence, as: kind == .truncated ? .cut : .answered)
            }
            if kind == .truncated { try await channel.close(mode: .output) }
        }
    }

    private func control(_ request: SimulatedRequest) -> Payload {
        machine.withLock { machine in
            do throws(ControlError) {
                return Payload(.json(try machine.control(request, at: now)))
            } catch {
                return Payload(.json(["error": ["message": error.message] as JSONObject]), status: error.status)
            }
        }
    }

    /// Ends the call when its connection closes; returns whether the connection is new.
    private func track(_ call: SimulatedCall, on channel: any Channel) -> Bool {
        let id = ObjectIdentifier(channel)
        guard sockets.withLock({ $0.calls.updateValue(call.sequence, forKey: id) }) == nil else { return false }
        sockets.withLock { $0.count += 1 }
        channel.closeFuture.whenComplete { _ in
            if let last = self.sockets.withLock({ $0.calls.removeValue(forKey: id) }) {
                self.finish(last, as: .abandoned)
            }
        }
        return true
    }

    private func finish(_ sequence: Int, as ending: SimulatedCall.Ending) {
        machine.withLock { $0.finish(sequence, as: ending, at: now) }
    }
}

/// A response in pieces that share their memory, so that a large one costs none.
private struct Payload {
    private static let pictureBlock = ByteBuffer(bytes: SimulatedWeChat.pictureBlock)
    var head: HTTPResponse
    private var pieces: [ByteBuffer]
    private var interval = Duration.zero

    init(_ reply: Reply, status: Int = 200, fault: SimulatedFault.Kind? = nil) {
        head = HTTPResponse(
            status: .init(code: status),
            headerFields: [.contentType: "application/json; encoding=utf-8"]
        )
        switch (reply, fault) {
        case (_, .body(let text)):
            pieces = [ByteBuffer(string: text)]
        case (_, .status(let code)):
            head = HTTPResponse(status: .init(code: code), headerFields: [.contentType: "text/html"])
            pieces = [ByteBuffer(string: "<html><body><h1>\(code)</h1></body></html>")]
        case (.json(var object), _):
            if case .expiresIn(let text) = fault {
                object.fields.removeAll { $0.name == "expires_in" }
                if let text { object.fields.append(("expires_in", text)) }
            }
            pieces = [ByteBuffer(string: object.description)]
        case (.picture(let bytes), _):
            head.headerFields = [.contentType: "image/jpeg", .contentDisposition: #"attachment; filename="media.jpg""#]
            pieces = Self.repeating(Self.pictureBlock, toLength: bytes)
        }
        let length = pieces.reduce(0) { $0 + $1.readableBytes }
        head.headerFields[.contentLength] = "\(length)"
        switch fault {
        case .truncated:
            pieces = pieces.first.map { Self.repeating($0, toLength: length / 2) } ?? []
        case .huge(let bytes):
            head.headerFields[.contentLength] = nil
            pieces = Self.repeating(ByteBuffer(repeating: 0x20, count: 65_536), toLength: bytes) + pieces
        case .drip(let every):
            (pieces, interval) = (pieces.flatMap { $0.readableBytesView.map { ByteBuffer(integer: $0) } }, every)
        default: break
        }
    }

    @concurrent func write(to writer: consuming ResponseWriter, beforeLastPiece: () -> Void) async throws {
        if pieces.count <= 1 {
            beforeLastPiece()
            return try await writer.write(response: head, body: .init(byteBuffer: pieces.first ?? ByteBuffer()))
        }
        var body = try await writer.writeHead(head)
        for (index, piece) in pieces.enumerated() {
            try await pause(interval)
            if index == pieces.count - 1 { beforeLastPiece() }
            try await body.write(piece)
        }
        try await body.finish(nil)
    }

    private static func repeating(_ block: ByteBuffer, toLength length: Int) -> [ByteBuffer] {
        stride(from: 0, to: length, by: block.readableBytes).map { block.getSlice(at: 0, length: length - $0) ?? block }
    }
}

private func pause(_ duration: Duration) async throws {
    if duration > .zero { try await Task.sleep(for: duration, tolerance: .zero) }
}

/// Hummingbird keeps half-closed connections open, but the log must show at once that a caller has left.
private final class CloseOnEndOfInput: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = Any

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed = event as? ChannelEvent { context.close(promise: nil) }
        context.fireUserInboundEventTriggered(event)
    }
}

/// Holds each connection until it closes, because NIO traps if one accepted during shutdown is released while open.
private struct ChannelSetup: HTTPChannelHandler {
    let tls: NIOSSLContext?
    let responder: Responder

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<HTTP1Channel.Value> {
        do {
            if let tls { try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: tls)) }
        } catch { return channel.eventLoop.makeFailedFuture(error) }
        return HTTP1Channel(
            responder: responder,
            configuration: .init(additionalChannelHandlers: [CloseOnEndOfInput()])
        )
        .setup(channel: channel, logger: logger)
        .always { value in channel.closeFuture.whenComplete { _ in withExtendedLifetime(value) {} } }
    }

    @concurrent
    func handle(value: HTTP1Channel.Value, logger: Logger) async {
        await handleHTTP(asyncChannel: value, logger: logger)
    }
}
