import Basics
import NIOCore
import Threads

/// One connection to one server.
///
/// It never reconnects and never repeats a command, so each command runs at most once.
@RedisActor package final class RedisConnection {
    /// The time limit of each step of connecting, and of commands that are given no deadline.
    package nonisolated static let timeout = Duration.seconds(1)

    /// A random number that tells this connection from all others.
    package nonisolated let id = UInt64.random(in: 0 ... .max)
    package nonisolated let endpoint: RedisEndpoint
    /// The IP address that the endpoint's host led to.
    package nonisolated let ipAddress: String

    private let handler: NIOLoopBound<RedisChannelHandler>
    private var isRetired = false
    private var isSubscribed = false

    init(to endpoint: RedisEndpoint, at ipAddress: String, handler: NIOLoopBound<RedisChannelHandler>) {
        self.endpoint = endpoint
        self.ipAddress = ipAddress
        self.handler = handler
    }

    /// Whether new commands should be sent here.
    package var isUsable: Bool {
        !isRetired && handler.value.closeReason == nil
    }

    /// Sends one command, and throws an error reply as `errorReply`.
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
    /// Nothing is sent once the deadline has passed, and replies that arrive after it are dropped.
    package func pipeline(
        _ commands: [RedisCommand],
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> [RedisReply] {
        guard !commands.isEmpty else { return [] }

        let replies = try handler.value.send(commands, before: deadline)
        guard let outcome = await replies.value(before: deadline) else { throw .timedOut }
        return try outcome.get()
    }

    /// Subscribes to a channel; doing so again only checks that the connection still works.
    ///
    /// `onMessage` is called for each message, without its content. It is also called when the subscription begins,
    /// because messages may have been missed until then.
    package func subscribe(to channel: String, onMessage: @escaping @Sendable () -> Void) async throws(RedisError) {
        handler.value.onMessage = onMessage
        try await send(["SUBSCRIBE", channel])

        if !isSubscribed {
            isSubscribed = true
            onMessage()
        }
    }

    /// Marks the connection as unusable, and closes it once the commands under way have had time to finish.
    package func retire() {
        isRetired = true
        RedisActor.thread.loop.scheduleTask(in: TimeAmount(Self.timeout)) { [handler] in
            handler.value.close(because: .closed)
        }
    }

    /// Closes the connection at once; commands under way fail with `timedOut`.
    package func close() {
        handler.value.close(because: .closed)
    }

    /// Authenticates and selects the database, or closes the connection.
    func logIn() async throws(RedisError) {
        do throws(RedisError) {
            try await send(greeting)
            if endpoint.database != 0 {
                try await send(["SELECT", "\(endpoint.database)"])
            }
        } catch {
            // If the connection has ended, the command says only `timedOut`, while the handler knows why.
            let cause = handler.value.closeReason ?? error
            close()

            if case .errorReply = error { throw error }
            throw .cannotConnect(address: endpoint.address, cause: cause)
        }
    }

    /// The first command, which is needed even without a password: only a reply shows that the server accepts our
    /// side of a TLS handshake.
    private var greeting: RedisCommand {
        guard let password = endpoint.password?.reveal() else { return ["PING"] }
        guard let user = endpoint.user else { return ["AUTH", password] }
        return ["AUTH", user, password]
    }
}
