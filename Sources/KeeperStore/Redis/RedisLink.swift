import KeeperCore
import RedisClient

/// A connection that is opened on demand, and again after it has ended.
@StoreActor final class RedisLink {
    typealias Connect = @StoreActor () async throws(StoreError) -> RedisConnection

    /// After a failed attempt, callers get its error for this long.
    private static let retryPause = Duration.milliseconds(100)

    /// The last connection that was opened; it may have ended since.
    private(set) var current: RedisConnection?
    private let connect: Connect
    private let parent: RedisLink?
    /// The parent's connection at the time when `current` was opened.
    private var parentID: UInt64?
    private var attempt: Task<Result<RedisConnection, StoreError>, Never>?
    private var failure: (error: StoreError, retryAt: Deadline)?
    private var isClosed = false

    nonisolated init(connect: @escaping Connect) { (self.connect, parent) = (connect, nil) }

    /// A second connection to the same IP address as `parent`, replaced whenever that one is.
    nonisolated init(beside parent: RedisLink) {
        self.parent = parent
        connect = { () throws(StoreError) in
            guard let main = parent.current else { throw .closed }
            return try await RedisConnection(to: main.endpoint, tls: main.tls) { _ in [main.ip] }
        }
    }

    /// The open connection.
    ///
    /// Callers share one attempt, which outlives their deadlines so that a distant server is reached too.
    func connection(
        before deadline: Deadline = .now + RedisConnection.timeout
    ) async throws(StoreError)
        -> RedisConnection
    {
        let main = try await parent?.connection(before: deadline)
        guard !isClosed else { throw .closed }
        if let current, current.isUsable, parentID == main?.id { return current }
        if let failure, .now < failure.retryAt { throw failure.error }
        if attempt == nil { attempt = Task { await reconnect() } }
        guard let result = await attempt?.value(before: deadline) else {
            throw failure?.error ?? .unreachable(.noAnswer)
        }
        return try result.get()
    }

    /// Closes the link for good.
    func close() {
        isClosed = true
        current?.close()
    }

    private func reconnect() async -> Result<RedisConnection, StoreError> {
        defer { attempt = nil }
        current?.retire()
        parentID = parent?.current?.id
        do {
            let connection = try await connect()
            (current, failure) = (connection, nil)
            if isClosed { connection.close() }
            return .success(connection)
        } catch {
            failure = (error, .now + Self.retryPause)
            return .failure(error)
        }
    }
}
