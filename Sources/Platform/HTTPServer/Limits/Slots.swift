import Synchronization

/// Bounds how many requests of one kind are in progress: all together, and those of one holder.
package final class Slots: Sendable {
    /// One request in progress, for as long as this object lives.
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

    private struct Taken {
        var count = 0
        var byHolder: [String: Int] = [:]
    }

    package let total: Int
    private let perHolder: Int
    private let taken = Mutex(Taken())

    package init(total: Int, perHolder: Int) {
        self.total = total
        self.perHolder = perHolder
    }

    package convenience init(_ cap: ResourceBudget.Cap) {
        self.init(total: cap.total, perHolder: cap.perHolder)
    }

    /// How many are taken.
    package var count: Int { taken.withLock { $0.count } }

    /// Nil if none is left, or if the holder has its share.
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
