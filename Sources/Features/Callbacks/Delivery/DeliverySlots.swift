import HTTPServer
import KeeperConfiguration
import Synchronization

/// Shares the requests that may be in flight among the subscribers.
///
/// Half of the slots are reserved, one for each responsive subscriber, so that hanging subscribers cannot starve it.
///
/// A lane with a backlog would take each slot back as soon as it is free, and keep the others waiting until it has
/// drained. So once a starting lane finds no slot, that pool serves only starting lanes, with one slot each. The running
/// lanes run dry, and wait for their turn like the rest.
struct DeliverySlots: Sendable {
    private final class Pool: Sendable {
        let slots: Slots
        let contendedUntil = Mutex<ContinuousClock.Instant?>(nil)

        init(total: Int, perHolder: Int) {
            slots = Slots(total: total, perHolder: perHolder)
        }

        func isContended(at now: ContinuousClock.Instant) -> Bool {
            contendedUntil.withLock { $0.map { now < $0 } ?? false }
        }
    }

    /// A waiting lane tries again at every poll, which on a busy node may take this long.
    private static let contentionTTL = Duration.seconds(2)

    private let reserved: Pool
    private let shared: Pool

    init(total: Int) {
        reserved = Pool(total: total / 2, perHolder: 1)
        shared = Pool(total: total / 2, perHolder: .max)
    }

    /// Takes up to `count` slots.
    ///
    /// - Parameter isStarting: Whether this is a lane's first claim since it was idle.
    func take(
        _ count: Int,
        for id: Subscriber.ID,
        isStarting: Bool,
        isHanging: Bool,
        at now: ContinuousClock.Instant
    ) -> [Slots.Slot] {
        let pools = isHanging ? [shared] : [reserved, shared]
        let contendedLimit = isStarting ? min(count, 1) : 0

        var slots: [Slots.Slot] = []
        for pool in pools {
            let limit = pool.isContended(at: now) ? contendedLimit : count
            while slots.count < limit, let slot = pool.slots.take(for: id.queueName) {
                slots.append(slot)
            }
        }
        if isStarting, count > 0, slots.isEmpty {
            pools[0].contendedUntil.withLock { $0 = now + Self.contentionTTL }
        }
        return slots
    }
}
