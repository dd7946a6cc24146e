import Certificates
import FoundationEssentials
import Glibc
import HTTPTypes
import HummingbirdCore
package import KeeperCore
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization

/// Serves the simulated WeChat on a socket, with its control API under `/simulator/`.
///
/// It has no authentication and exposes every token that it has issued, so keep it on a loopback address.
package final class SimulatorServer: Sendable {
    private struct Connections {
        /// How many connections have carried a call so far.
        var count = 0
        /// The sequence number of the latest call on each open channel.
        var latestCalls: [ObjectIdentifier: Int] = [:]
    }

    private let core: Mutex<SimulatorCore>
    private let trackedConnections = Mutex(Connections())
    private let boundPort = Atomic(0)
    private let startedAt = ContinuousClock.now
    private let host: String
    private let latency: Duration
    private let tls: NIOSSLContext?

    /// Serves requests while `body` runs.
    ///
    /// - Parameters:
    ///   - apps: The apps that are registered at the start.
    ///   - lifetime: How long tokens and tickets are valid.
    ///   - overlap: How long a replaced token or ticket stays valid.
    ///   - host: The address to listen on.
    ///   - port: The port to listen on, or 0 for a free one.
    ///   - latency: The round-trip time. Every call takes one round trip, and the first call on a connection takes one
    ///     more for TCP and one for TLS.
    ///   - tls: The paths of the certificate and key, as PEM files.
    ///   - body: The work to do with the server.
    /// - Returns: The result of `body`.
    /// - Throws: Any error from `body`, or an error if the server cannot listen or read the PEM files.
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
        var core = SimulatorCore(
            lifetime: lifetime,
            overlap: overlap,
            seed: .random(in: 0...UInt64.max),
            startTime: .seconds(Date().timeIntervalSince1970)
        )
        for app in apps {
            core.apps.put(app)
        }
        let context = try tls.map { paths in
            let files = TLSIdentity.Files(certificate: paths.certificate, key: paths.key)
            return try TLSIdentity(reading: files).makeServerContext()
        }
        let simulator = SimulatorServer(core, host: host, latency: latency, tls: context)

        let channel = SimulatorChannel(tls: context) { request, writer, channel in
            try await simulator.respond(to: request, with: writer, on: channel)
        }
        return try await channel.serve(host: host, port: port) { boundPort in
            simulator.boundPort.store(boundPort, ordering: .relaxed)
            return try await body(simulator)
        }
    }

    private init(_ core: SimulatorCore, host: String, latency: Duration, tls: NIOSSLContext?) {
        self.core = Mutex(core)
        self.host = host
        self.latency = latency
        self.tls = tls
    }

    // MARK: Observing

    package var port: Int { boundPort.load(ordering: .relaxed) }

    /// The base URL, without a trailing slash.
    package var url: String {
        let scheme = tls == nil ? "http" : "https"
        let isIPv6 = host.contains(":")
        return isIPv6 ? "\(scheme)://[\(host)]:\(port)" : "\(scheme)://\(host):\(port)"
    }

    /// The time since the simulator started, as used in the call log.
    package var now: Instant { Instant(.now - startedAt) }

    /// How many connections have carried a call so far.
    package var connections: Int { trackedConnections.withLock { $0.count } }

    /// Recent calls, in order of arrival.
    ///
    /// At least the last 100,000 are kept.
    package var calls: [SimulatedCall] { core.withLock { $0.log.calls } }

    /// Rotating calls for the same app that were in flight at the same time.
    package var overlaps: [SimulatedCall.Overlap] { calls.overlaps }

    /// How many times each message was delivered, keyed by its `text.content` or else by its whole body.
    package var messages: [String: Int] { core.withLock { $0.messages } }

    /// The login codes that appeared in more than one request.
    package var repeatedCodes: [String] { core.withLock { $0.logins.repeatedCodes } }

    /// Returns how many requests contained a login code, regardless of their outcome.
    package func arrivals(of code: String) -> Int {
        core.withLock { $0.logins.codes[code]?.arrivals ?? 0 }
    }

    /// Returns the last token of any type that was issued to an app, whether or not it is still valid.
    package func token(of id: String) -> String? {
        core.withLock { core in
            guard let app = core.apps.byID[id] else { return nil }
            let tokens = app.tokenTypes.compactMap { core.issuer.newest($0, of: app) }
            return tokens.max { $0.expiresAt < $1.expiresAt }?.value
        }
    }

    /// Returns the last ticket that was issued to an app.
    package func ticket(of id: String, type: TicketType = .jsapi) -> String? {
        core.withLock { core in
            guard let app = core.apps.byID[id] else { return nil }
            return core.issuer.newest(.ticket(type), of: app)?.value
        }
    }

    /// Returns the state of a token or ticket, or nil if it is unknown.
    ///
    /// Only the last 32 credentials of each type are kept per app.
    package func state(of credential: String) -> IssuedCredentialState? {
        core.withLock { $0.issuer.state(of: credential, at: now) }
    }

    /// Whether WeChat accepts a token or ticket now.
    package func isAlive(_ credential: String) -> Bool {
        state(of: credential)?.isAlive ?? false
    }

    // MARK: Controlling

    /// Adds or updates an app without affecting its tokens.
    package func put(_ app: SimulatedApp) {
        core.withLock { $0.apps.put(app) }
    }

    /// Issues a code as `wx.login` or the OAuth page would.
    ///
    /// The code can be used once, within five minutes.
    package func issueCode(for id: String, openid: String = "user") -> String {
        core.withLock { $0.logins.issueCode(for: id, openid: openid, at: now) }
    }

    /// Revokes the app's newest token of every type.
    package func revoke(_ id: String) {
        core.withLock { core in
            guard let app = core.apps.byID[id] else { return }
            core.issuer.revoke(app.tokenTypes, of: app)
        }
    }

    /// Fetches a classic token as another program would.
    ///
    /// The call is not logged.
    package func rotateExternally(_ id: String) {
        core.withLock { core in
            guard let app = core.apps.byID[id] else { return }
            core.issuer.issue(.classic, to: app, at: now)
        }
    }

    /// Arms a fault.
    ///
    /// If several faults match a call, the oldest applies.
    package func arm(_ fault: SimulatedFault) {
        core.withLock { _ = $0.faults.arm(fault) }
    }

    /// Disarms all faults.
    ///
    /// Calls that are already hanging keep hanging.
    package func clearFaults() {
        core.withLock { $0.faults.entries = [] }
    }

    // MARK: Responding

    /// Runs a call through `SimulatorCore`, adding network latency and any injected delays between the steps.
    @concurrent
    private func respond(
        to incoming: Request,
        with writer: consuming ResponseWriter,
        on channel: any Channel
    ) async throws {
        if incoming.headers[.expect] != nil {
            try await writer.writeInformationalHead(HTTPResponse(status: .continue))
        }
        let request = try await read(incoming, from: channel)

        // The control API exposes tokens, so it must not be reachable through a node's gateway.
        if request.path.hasPrefix(SimulatorCore.controlPrefix), request.node == nil {
            try await control(request).write(to: writer)
            return
        }

        let call = core.withLock { $0.arrive(request, at: now) }
        let isNewConnection = track(call, on: channel)
        try await pause(for: networkDelay(isNewConnection: isNewConnection) + (call.fault?.delayBefore ?? .zero))

        let reply = core.withLock { $0.process(request, as: call, at: now) }
        try await pause(for: call.fault?.delayAfter ?? .zero)

        let fault = call.fault?.kind
        switch fault {
        case .hang, .lostResponse:
            try await waitUntilClosed(channel)
        case .resetBefore, .resetAfter:
            finish(call.sequence, as: .reset)
            try await reset(channel)
        default:
            var response = SimulatedResponse(reply, from: call.endpoint, distortedBy: fault)
            if request.headers["upgrade"] != nil {
                // NIO stops reading after an upgrade request, which Java's HttpClient always sends.
                response.head.headerFields[.connection] = "close"
            }
            // End the call just before its last byte is sent, so that a sequential caller never overlaps with itself.
            try await response.write(to: writer) {
                finish(call.sequence, as: fault == .truncated ? .cut : .answered)
            }
            if fault == .truncated {
                try await channel.close(mode: .output)
            }
        }
    }

    private func read(_ incoming: Request, from channel: any Channel) async throws -> SimulatedRequest {
        var request = SimulatedRequest(incoming.method.rawValue, incoming.head.path ?? "/")
        request.address = channel.remoteAddress?.ipAddress ?? ""
        request.headers["host"] = incoming.head.authority
        for field in incoming.headers {
            request.headers[field.name.canonicalName] = incoming.headers[field.name]
        }

        for try await buffer in incoming.body {
            request.bodyLength += buffer.readableBytes
            if request.bodyLength <= request.maxBodyBytes {
                request.body += [UInt8](buffer: buffer)
            }
        }
        return request
    }

    private func control(_ request: SimulatedRequest) -> SimulatedResponse {
        core.withLock { core in
            do throws(ControlError) {
                let json = try core.control(request, at: now)
                return SimulatedResponse(.json(json))
            } catch {
                let details: OrderedJSON = ["message": error.message]
                return SimulatedResponse(.json(["error": details]), status: error.httpStatus)
            }
        }
    }

    private func networkDelay(isNewConnection: Bool) -> Duration {
        guard isNewConnection else { return latency }
        let handshakes = tls == nil ? 1 : 2
        return latency * (1 + handshakes)
    }

    /// Tracks a call's connection, and returns whether the connection is new.
    ///
    /// If it closes before the response is sent, the call is marked as abandoned.
    private func track(_ call: SimulatedCall, on channel: any Channel) -> Bool {
        let id = ObjectIdentifier(channel)
        let isNew = trackedConnections.withLock { connections in
            let isNew = connections.latestCalls[id] == nil
            if isNew {
                connections.count += 1
            }
            connections.latestCalls[id] = call.sequence
            return isNew
        }
        if isNew {
            channel.closeFuture.whenComplete { _ in self.connectionClosed(id) }
        }
        return isNew
    }

    private func connectionClosed(_ id: ObjectIdentifier) {
        let latestCall = trackedConnections.withLock { $0.latestCalls.removeValue(forKey: id) }
        if let latestCall {
            finish(latestCall, as: .abandoned)
        }
    }

    private func finish(_ sequence: Int, as ending: SimulatedCall.Ending) {
        core.withLock { $0.finish(sequence, as: ending, at: now) }
    }

    /// Waits until the caller disconnects or the server stops.
    private func waitUntilClosed(_ channel: any Channel) async throws {
        try await withTaskCancellationHandler {
            try await channel.closeFuture.get()
        } onCancel: {
            channel.close(promise: nil)
        }
    }

    /// Closes with a linger time of zero, which makes the kernel send RST instead of FIN.
    private func reset(_ channel: any Channel) async throws {
        if let socket = channel as? any SocketOptionProvider {
            try await socket.setSoLinger(linger(l_onoff: 1, l_linger: 0)).get()
        }
        try await channel.close()
    }
}
