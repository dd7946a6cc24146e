import Synchronization

/// Limits how many requests of one kind are in progress, both in total and per holder.
package final class Slots: Sendable {
    /// A slot held by an in-flight request.
    ///
    /// The slot is freed when this object is deallocated.
    package final class Slot: Sendable {
        private let slots: Slots
        private let holder: String

        fileprivate init(in slots: Slots, holder: String) {
            self.slots = slots
            self.holder = holder
        }

        deinit {
            slots.release(for: holder)
        }
    }

    private struct Usage {
        var count = 0
        var byHolder: [String: Int] = [:]
    }

    package let total: Int
    private let perHolder: Int
    private let taken = Mutex(Usage())

    package init(total: Int, perHolder: Int) {
        self.total = total
        self.perHolder = perHolder
    }

    package convenience init(_ cap: ResourceBudget.Cap) {
        self.init(total: cap.total, perHolder: cap.perHolder)
    }

    /// The number of slots in use.
    package var count: Int { taken.withLock { $0.count } }

    /// Takes a slot, or returns nil if none is free or the holder has reached its limit.
    package func take(for holder: String) -> Slot? {
        taken.withLock { taken in
            guard taken.count < total, taken.byHolder[holder, default: 0] < perHolder else { return nil }
            taken.count += 1
            taken.byHolder[holder, default: 0] += 1
            return Slot(in: self, holder: holder)
        }
    }

    private func release(for holder: String) {
        taken.withLock { taken in
            let left = taken.byHolder[holder, default: 1] - 1
            taken.byHolder[holder] = left > 0 ? left : nil
            taken.count -= 1
        }
    }
}
