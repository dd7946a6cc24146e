import NIOCore
import Threads

/// A connection that is opened on demand, and reopened when it is closed or no longer usable.
@RedisActor package final class RedisLink {
    enum Destination {
        case server(RedisEndpoint)
        /// The master reported by the sentinels at connection time.
        case master(of: Sentinels)
        /// The master of a slot in a Redis Cluster at connection time.
        case slotMaster(SlotLocator)
        /// The same IP address as another link.
        ///
        /// This link reconnects whenever that one does. A proxy at that address could still route us to a replica, so
        /// the connection is probed with this key.
        case sameServer(as: RedisLink, probeKey: String)
    }

    private typealias Outcome = Result<RedisConnection, RedisError>

    private struct Failure {
        let error: RedisError
        let retryAt: ContinuousClock.Instant
    }

    /// How long a connection error is cached before we try again.
    private static let retryDelay = Duration.milliseconds(100)

    /// The last connection that was opened, which may have been closed since.
    package private(set) var current: RedisConnection?

    private let destination: Destination
    private let connector: RedisConnector
    /// The parent's connection ID when `current` was opened.
    private var parentConnectionID: UInt64?
    /// The connection attempt in progress.
    private var attempt: EventLoopFuture<Outcome>?
    /// The error from the last attempt, if it failed.
    private var lastFailure: Failure?
    private var isClosed = false

    nonisolated init(to destination: Destination, connector: RedisConnector) {
        self.destination = destination
        self.connector = connector
    }

    /// Returns a usable connection, opening one if necessary.
    package func connection(
        before deadline: ContinuousClock.Instant = .now + RedisConnection.timeout
    ) async throws(RedisError) -> RedisConnection {
        let connection = try await unprobedConnection(before: deadline)
        // If the probe finds a replica, the next call replaces the connection. This caller can still read from it.
        if case .sameServer(_, let probeKey) = destination {
            try await connection.probeIfDue(deleting: probeKey, before: deadline)
        }
        return connection
    }

    /// Closes the link permanently.
    package func close() {
        isClosed = true
        current?.close()
    }

    /// Like `connection`, but saves the probe's round trip.
    ///
    /// Use it only for writes, which reveal a replica by themselves.
    package func unprobedConnection(
        before deadline: ContinuousClock.Instant
    ) async throws(RedisError) -> RedisConnection {
        let parentConnection = try await parent?.connection(before: deadline)
        guard !isClosed else { throw .closed }

        let hasParentMoved = parentConnection?.id != parentConnectionID
        if let current, current.isUsable, !hasParentMoved { return current }
        if let lastFailure, .now < lastFailure.retryAt { throw lastFailure.error }

        let attempt = attempt ?? startAttempt()
        guard let outcome = await attempt.value(before: deadline) else {
            // The attempt continues. If the previous one failed, its error is more useful than a timeout.
            throw lastFailure?.error ?? .noResponse
        }
        return try outcome.get()
    }

    /// The link that this one follows.
    private var parent: RedisLink? {
        guard case .sameServer(let parent, _) = destination else { return nil }
        return parent
    }

    /// Starts the connection attempt that all callers share.
    ///
    /// The attempt runs in its own task so that it can outlive the callers' deadlines. Otherwise we could never connect
    /// to a slow server. Each step has a timeout, so the task always finishes.
    private func startAttempt() -> EventLoopFuture<Outcome> {
        let promise = RedisActor.thread.loop.makePromise(of: Outcome.self)
        attempt = promise.futureResult
        RedisActor.startTask { [self] in
            let outcome = await reconnect()
            attempt = nil
            promise.succeed(outcome)
        }
        return promise.futureResult
    }

    private func reconnect() async -> Outcome {
        current?.retire()
        parentConnectionID = parent?.current?.id

        do {
            let connection = try await connect()
            current = connection
            lastFailure = nil

            // The link may have been closed while we were connecting.
            if isClosed {
                connection.close()
            }
            return .success(connection)
        } catch {
            lastFailure = Failure(error: error, retryAt: .now + Self.retryDelay)
            return .failure(error)
        }
    }

    private func connect() async throws(RedisError) -> RedisConnection {
        switch destination {
        case .server(let endpoint):
            return try await connector.connect(to: endpoint)
        case .master(let sentinels):
            return try await connector.connect(to: sentinels.master())
        case .slotMaster(let locator):
            let master = try await locator.master()
            return try await connector.connect(to: master.endpoint, at: master.ipAddress)
        case .sameServer(let parent, _):
            guard let parentConnection = parent.current else { throw .closed }
            return try await connector.connect(to: parentConnection.endpoint, at: parentConnection.ipAddress)
        }
    }
}
