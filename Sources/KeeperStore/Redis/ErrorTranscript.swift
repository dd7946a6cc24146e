import Basics
import KeeperCore
import Synchronization

/// Redis's own words for its errors, for the person who runs `wxkeeper check --live`.
///
/// A `Trouble` leaves them out, because it reaches logs, pages and chats. So only a task that sets `current` keeps them.
final class ErrorTranscript: Sendable {
    @TaskLocal static var current: ErrorTranscript?

    private let lines = Mutex<[Trouble: String]>([:])

    func record(_ line: String, as trouble: Trouble) {
        lines.withLock { $0[trouble] = line.printable(limit: 1000) }
    }

    /// The error line behind a trouble or its cause, without the passwords of `route`, which Redis may quote.
    func words(for trouble: Trouble, on route: RedisRoute) -> String? {
        guard let line = lines.withLock({ $0[trouble] }) else {
            return trouble.cause.flatMap { words(for: $0, on: route) }
        }
        let endpoints: [RedisEndpoint] =
            switch route {
            case .address(let endpoint): [endpoint]
            case .sentinel(_, let sentinels, let server): sentinels + [server]
            }
        let end = line.firstRange(of: ", with args beginning with")?.lowerBound ?? line.endIndex
        return line[..<end].redacting(endpoints.compactMap { $0.password?.reveal() })
    }
}
