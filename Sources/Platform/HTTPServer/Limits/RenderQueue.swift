import Basics
import Dispatch
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration

/// Renders large responses one at a time on a background queue, using at most half a core.
package final class RenderQueue: Sendable {
    private static let maxPauseSeconds = 1.0

    /// A response can be several megabytes, so it holds its slot until the caller has read it.
    let slots: Slots
    private let queue = DispatchQueue(label: "render")

    init(cap: ResourceBudget.Cap) {
        slots = Slots(cap)
    }

    /// Reserves a slot for the response.
    ///
    /// - Throws: 429 if the client has too many requests in progress.
    package func admit(_ context: RouteContext) throws(APIError) -> Slots.Slot {
        guard let slot = slots.take(for: try context.requireClient().id) else {
            throw APIError(.tooManyRequests, .tooManyQueries, retryAfter: .seconds(1))
        }
        try context.requester.connection.keepOpen(holding: slot)
        return slot
    }

    /// Runs `body` on the queue.
    ///
    /// The queue then pauses for as long as `body` took, up to one second.
    package func render(in slot: Slots.Slot, _ body: @escaping @Sendable () -> Response) async -> Response {
        defer { extendLifetime(slot) }
        return await withCheckedContinuation { continuation in
            queue.async { [queue] in
                let took = ContinuousClock().measure { continuation.resume(returning: body()) }
                let rest = min(took.inSeconds, Self.maxPauseSeconds)
                queue.suspend()
                DispatchQueue.global().asyncAfter(deadline: .now() + rest) { queue.resume() }
            }
        }
    }
}
