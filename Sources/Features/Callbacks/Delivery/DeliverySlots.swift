import KeeperConfiguration

/// Shares the requests that may be in flight among the subscribers.
///
/// Half of the slots are reserved, one for each responsive subscriber, so that hanging subscribers cannot starve it.
///
/// A lane with a backlog would take each slot back as soon as it is free, and keep the others waiting until it has
/// drained. So a lane that has no slot and gets none joins a line. Offer freed slots to `nextInLine` first.
struct DeliverySlots {
    private let poolSize: Int
    private var reservedHolders: Set<Subscriber.ID> = []
    private var sharedCounts: [Subscriber.ID: Int] = [:]
    private var sharedTotal = 0
    private var line: [(id: Subscriber.ID, isHanging: Bool)] = []
    private var idsInLine: Set<Subscriber.ID> = []

    init(total: Int) {
        poolSize = total / 2
    }

    var isInUse: Bool { !reservedHolders.isEmpty || sharedTotal > 0 }

    /// Takes up to `count` slots, or only one while other lanes are in line, and returns how many it got.
    mutating func take(_ count: Int, for id: Subscriber.ID, isHanging: Bool) -> Int {
        let getsReserved = !isHanging && hasReservedSlot && reservedHolders.insert(id).inserted
        let reservedCount = getsReserved ? 1 : 0
        let wantedCount = line.isEmpty ? count : 1
        let sharedCount = min(wantedCount - reservedCount, poolSize - sharedTotal)
        addShared(sharedCount, for: id)

        let hasNoSlot = !reservedHolders.contains(id) && sharedCounts[id] == nil
        if hasNoSlot, idsInLine.insert(id).inserted {
            line.append((id, isHanging))
        }
        return reservedCount + sharedCount
    }

    /// Frees slots, beginning with the reserved one, which a lane that has begun to hang must not keep.
    mutating func release(_ count: Int, of id: Subscriber.ID) {
        guard count > 0 else { return }
        let reservedCount = reservedHolders.remove(id) == nil ? 0 : 1
        addShared(reservedCount - count, for: id)
    }

    /// Removes the first lane from the line that could take a slot now.
    mutating func nextInLine() -> Subscriber.ID? {
        let hasSharedSlot = sharedTotal < poolSize
        guard let index = line.firstIndex(where: { hasSharedSlot || (hasReservedSlot && !$0.isHanging) }) else {
            return nil
        }
        return idsInLine.remove(line.remove(at: index).id)
    }

    private var hasReservedSlot: Bool { reservedHolders.count < poolSize }

    private mutating func addShared(_ change: Int, for id: Subscriber.ID) {
        let count = sharedCounts[id, default: 0] + change
        sharedCounts[id] = count > 0 ? count : nil
        sharedTotal += change
    }
}
