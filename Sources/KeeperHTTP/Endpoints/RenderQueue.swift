internal import Dispatch
internal import HTTPTypes
internal import NIOCore
internal import Synchronization

/// Renders status, page and metrics one at a time, away from the threads that serve tokens.
///
/// Their cost grows with the number of apps. The queue is short and skips closed connections, so a flood takes one
/// processor at most, and ends when its sender leaves.
final class RenderQueue: Sendable {
    /// The most requests of one client in the queue.
    static let mostWaiting = 32

    private let queue = DispatchQueue(label: "render")
    private let waiting = Mutex<[String: Int]>([:])

    func run<Value: Sendable>(
        for request: ClientRequest, _ render: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        let place = count(request.client, by: 1)
        defer { _ = count(request.client, by: -1) }
        guard place <= Self.mostWaiting else {
            throw RequestFailure(
                .tooManyRequests, "this client has \(Self.mostWaiting) status requests in progress; send fewer at once",
                retryAfter: .seconds(1), headers: [.connection: "close"])
        }
        return try await withCheckedThrowingContinuation { continuation in
            queue.async {
                continuation.resume(
                    with: request.channel.isActive ? Result(catching: render) : .failure(CancellationError()))
            }
        }
    }

    private func count(_ client: Client, by change: Int) -> Int {
        waiting.withLock { waiting in
            let count = waiting[client.id, default: 0] + change
            waiting[client.id] = count == 0 ? nil : count
            return count
        }
    }
}
