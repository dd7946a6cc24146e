import Basics
import Dispatch
import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration

/// Renders large answers one at a time, away from the threads that serve callers, on at most half a core.
package final class RenderQueue: Sendable {
    private static let maxPauseSeconds = 1.0

    /// An answer may have megabytes, and holds its slot until the caller has read it.
    let slots: Slots
    private let queue = DispatchQueue(label: "render")

    init(cap: ResourceBudget.Cap) {
        slots = Slots(cap)
    }

    /// Reserves room for the answer to this request; throws 429 if its client has too many coming.
    package func admit(_ context: RouteContext) throws(APIError) -> Slots.Slot {
        guard let slot = slots.take(for: try context.requireClient().id) else {
            throw APIError(.tooManyRequests, .tooManyQueries, retryAfter: .seconds(1))
        }
        try context.requester.connection.keepOpen(holding: slot)
        return slot
    }

    /// After each answer, the queue rests for as long as it has worked.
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
