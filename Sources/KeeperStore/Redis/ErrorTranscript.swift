import Basics
import KeeperCore
import RedisClient
import Synchronization

/// Redis's own words for its errors, for the person who runs `wxkeeper check --live`.
///
/// A `StoreRefusal` leaves them out, because it reaches logs, pages and chats. So only a task that sets `current` keeps them.
final class ErrorTranscript: Sendable {
    @TaskLocal static var current: ErrorTranscript?

    private let lines = Mutex<[StoreRefusal: String]>([:])

    func record(_ line: String, as refusal: StoreRefusal) {
        lines.withLock { $0[refusal] = line.printable(limit: 1000) }
    }

    /// The error line behind an error or its cause, without the passwords of `route`, which Redis may quote.
    func words(for error: StoreError, on route: RedisRoute) -> String? {
        guard let refusal = error.underlyingRefusal, let line = lines.withLock({ $0[refusal] }) else { return nil }
        let endpoints: [RedisEndpoint] =
            switch route {
            case .address(let endpoint): [endpoint]
            case .sentinel(_, let sentinels, let server): sentinels + [server]
            }
        let end = line.firstRange(of: ", with args beginning with")?.lowerBound ?? line.endIndex
        return line[..<end].redacting(endpoints.compactMap { $0.password?.reveal() })
    }
}

extension StoreError {
    /// The refusal itself, or the one that made a connection fail.
    fileprivate var underlyingRefusal: StoreRefusal? {
        switch self {
        case .unreachable(.server(_, let cause)), .unreachable(.noSentinel(let cause)): cause.underlyingRefusal
        default: refusal
        }
    }
}
