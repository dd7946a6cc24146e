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

    package let total: Int
    private let perHolder: Int
    private let taken = Mutex<[String: Int]>([:])

    package init(total: Int, perHolder: Int) {
        self.total = total
        self.perHolder = perHolder
    }

    /// How many are taken.
    package var count: Int { taken.withLock { $0.values.reduce(0, +) } }

    /// Nil if none is left, or if the holder has its share.
    package func take(for holder: String) -> Slot? {
        taken.withLock { taken in
            guard taken[holder, default: 0] < perHolder, taken.values.reduce(0, +) < total else { return nil }
            taken[holder, default: 0] += 1
            return Slot(in: self, holder: holder)
        }
    }

    private func release(for holder: String) {
        taken.withLock { taken in
            let left = taken[holder, default: 1] - 1
            taken[holder] = left > 0 ? left : nil
        }
    }
}
