import Basics
import NIOCore
import Threads

/// A connection to a single Redis server.
///
/// It never reconnects and never retries a command, so each command runs at most once.
@RedisActor package final class RedisConnection {
    /// The timeout for each connection step, and the default timeout for commands.
    package nonisolated static let timeout = Duration.seconds(1)

    /// The minimum age at which a connection is replaced after an error.
    ///
    /// This stops a persistent error from causing a reconnect on every command.
    private static let minLifetime = Duration.milliseconds(250)
    private static let probePeriod = Duration.seconds(2)

    /// A random number that identifies this connection.
    package nonisolated let id = UInt64.random(in: 0 ... .max)
    package nonisolated let endpoint: RedisEndpoint
    /// The IP address that the endpoint's host resolved to.
    package nonisolated let ipAddress: String

    private let handler: NIOLoopBound<RedisChannelHandler>
    private let onOutOfMemory: @Sendable () -> Void
    private let openedAt = ContinuousClock.now
    private var nextProbeAt = ContinuousClock.now
    /// Whether a reply has shown that this connection goes to the wrong server, or is no longer authenticated.
    private var needsReconnect = false
    private var isRetired = false
    private var isSubscribed = false

    init(
        to endpoint: RedisEndpoint,
        at ipAddress: String,
        handler: NIOLoopBound<RedisChannelHandler>,
        onOutOfMemory: @escaping @Sendable () -> Void
    ) {
        self.onOutOfMemory = onOutOfMemory
        self.endpoint = endpoint
        self.ipAddress = ipAddress
        self.handler = handler
    }

    /// Whether new commands should be sent here.
    ///
    /// This turns false after an error such as `READONLY` or `NOAUTH`, so that a `RedisLink` opens a new connection.
    package var isUsable: Bool {
        if needsReconnect, .now >= openedAt + Self.minLifetime { return false }
        return !isRetired && handler.value.closeReason == nil
    }

    /// Sends a command and returns its reply.
    ///
    /// An error reply is thrown as `errorReply`.
    @discardableResult
    package func send(
        _ command: RedisCommand,
        before deadline: ContinuousClock.Instant = .now + timeout
    ) async throws(RedisError) -> RedisReply {
        let replies = try await pipeline([command], before: deadline)
        return try replies[0].get()
    }

    /// Sends commands in one round trip, and returns exactly one reply for each, error replies included.
    ///
    /// Nothing is sent once the deadline has passed, and replies that arrive after it are dropped. In a Redis Cluster,
    /// this throws if any command finds its slot unavailable.
    package func pipeline(
        _ commands: [RedisCommand],
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> [RedisReply] {
        guard !commands.isEmpty else { return [] }

        let pending = try handler.value.send(commands, before: deadline)
        guard let outcome = await pending.value(before: deadline) else { throw .timedOut }

        let replies = try outcome.get()
        if replies.contains(where: \.requiresReconnect) {
            needsReconnect = true
        }
        if replies.contains(where: \.isOutOfMemory) {
            onOutOfMemory()
        }
        if endpoint.isClusterServer, let error = replies.compactMap(\.slotError).first {
            throw error
        }
        return replies
    }

    /// Subscribes to a channel or, if already subscribed, checks that the connection still works.
    ///
    /// `onMessage` is called for each message, but does not receive the payload. It is also called when the
    /// subscription starts, because earlier messages may have been missed.
    package func subscribe(to channel: String, onMessage: @escaping @Sendable () -> Void) async throws(RedisError) {
        handler.value.onMessage = onMessage
        try await send(["SUBSCRIBE", channel])

        if !isSubscribed {
            isSubscribed = true
            onMessage()
        }
    }

    /// Marks the connection as unusable, and closes it once the commands in flight have had time to finish.
    package func retire() {
        isRetired = true
        RedisActor.thread.loop.scheduleTask(in: TimeAmount(Self.timeout)) { [handler] in
            handler.value.close(because: .closed)
        }
    }

    /// Closes the connection immediately.
    ///
    /// Commands in flight fail with `timedOut`.
    package func close() {
        handler.value.close(because: .closed)
    }

    /// Checks whether the server is a replica, at most once per `probePeriod`.
    ///
    /// A replica serves reads and subscriptions without an error, so we send a write that changes nothing. `ROLE` and
    /// `INFO` would work too, but are often denied. A subscribed connection accepts no writes, and is not probed again.
    func probeIfDue(deleting unusedKey: String, before deadline: ContinuousClock.Instant) async throws(RedisError) {
        guard !isSubscribed, .now >= nextProbeAt else { return }
        nextProbeAt = .now + Self.probePeriod
        _ = try await pipeline([["UNLINK", unusedKey]], before: deadline)
    }

    /// Authenticates and selects the database.
    ///
    /// The connection is closed on failure.
    func logIn() async throws(RedisError) {
        do throws(RedisError) {
            try await send(greeting)
            if endpoint.database != 0 {
                try await send(["SELECT", "\(endpoint.database)"])
            }
        } catch {
            // If the connection was closed, the command only reports `timedOut`, but the handler has the real cause.
            let cause = handler.value.closeReason ?? error
            close()

            if case .errorReply = error { throw error }
            throw .cannotConnect(address: endpoint.address, cause: cause)
        }
    }

    /// The first command on a connection.
    ///
    /// We send a command even if there is no password, because only a reply proves that the server accepted our side of
    /// the TLS handshake.
    private var greeting: RedisCommand {
        guard let password = endpoint.password?.reveal() else { return ["PING"] }
        guard let user = endpoint.user else { return ["AUTH", password] }
        return ["AUTH", user, password]
    }
}
