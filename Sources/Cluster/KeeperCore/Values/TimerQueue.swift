/// A binary heap of timers, with at most one timer per credential.
///
/// Timers with the same time fire in the order of their credential ids, so that a simulation can be replayed.
struct TimerQueue {
    private struct Timer: Comparable {
        var id: CredentialID
        var time: Instant
        var isUrgent: Bool

        static func < (left: Timer, right: Timer) -> Bool {
            if left.isUrgent != right.isUrgent { return left.isUrgent }
            if left.time != right.time { return left.time < right.time }
            return left.id < right.id
        }
    }

    private var heap: [Timer] = []
    /// The index of each credential's timer in `heap`.
    private var positions: [CredentialID: Int] = [:]

    var isEmpty: Bool { heap.isEmpty }
    var earliest: Instant { heap.first?.time ?? .never }

    /// Sets or moves a timer, or removes it if `time` is `.never`.
    mutating func set(_ id: CredentialID, to time: Instant) {
        if time == .never {
            remove(id)
        } else {
            upsert(Timer(id: id, time: time, isUrgent: false))
        }
    }

    /// Sets a timer that is due immediately, and fires even before overdue timers.
    mutating func setUrgent(_ id: CredentialID) {
        upsert(Timer(id: id, time: .origin, isUrgent: true))
    }

    mutating func remove(_ id: CredentialID) {
        guard let position = positions.removeValue(forKey: id) else { return }
        let last = heap.removeLast()
        guard position < heap.count else { return }

        heap[position] = last
        positions[last.id] = position
        restoreOrder(around: position)
    }

    /// Removes the earliest timer and returns its credential, if that timer is due.
    mutating func pop(at now: Instant) -> CredentialID? {
        guard let first = heap.first, first.time <= now else { return nil }
        remove(first.id)
        return first.id
    }

    private mutating func upsert(_ timer: Timer) {
        if let position = positions[timer.id] {
            heap[position] = timer
            restoreOrder(around: position)
        } else {
            positions[timer.id] = heap.count
            heap.append(timer)
            restoreOrder(around: heap.count - 1)
        }
    }

    /// Moves one timer up or down until it comes after its parent and before its children.
    private mutating func restoreOrder(around start: Int) {
        var position = start
        while let parent = parent(of: position), heap[position] < heap[parent] {
            swapAt(position, parent)
            position = parent
        }
        while let child = earlierChild(of: position), heap[child] < heap[position] {
            swapAt(position, child)
            position = child
        }
    }

    private func parent(of position: Int) -> Int? { position == 0 ? nil : (position - 1) / 2 }

    private func earlierChild(of position: Int) -> Int? {
        let left = 2 * position + 1
        let right = left + 1
        guard left < heap.count else { return nil }
        guard right < heap.count else { return left }
        return heap[right] < heap[left] ? right : left
    }

    private mutating func swapAt(_ first: Int, _ second: Int) {
        heap.swapAt(first, second)
        positions[heap[first].id] = first
        positions[heap[second].id] = second
    }
}
