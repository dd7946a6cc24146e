/// At most one time for each of the indices `0..<count`, ordered so that the earliest is at hand.
struct TimerQueue {
    private var times: [Instant]
    /// The indices that have a time, the earliest last.
    private var order: [Int] = []

    init(count: Int) { times = Array(repeating: .never, count: count) }

    var earliest: Instant { order.last.map { times[$0] } ?? .never }

    /// Sets the time of an index; `.never` removes it.
    mutating func set(_ index: Int, to time: Instant) {
        guard times[index] != time else { return }
        if times[index] != .never { order.remove(at: position(of: index)) }
        times[index] = time
        if time != .never { order.insert(index, at: position(of: index)) }
    }

    /// Removes and returns the earliest index, if its time has come.
    mutating func pop(at now: Instant) -> Int? {
        guard let index = order.last, times[index] <= now else { return nil }
        set(index, to: .never)
        return index
    }

    private func position(of index: Int) -> Int {
        var (low, high) = (0, order.count)
        while low < high {
            let middle = (low + high) / 2
            if (times[order[middle]], order[middle]) > (times[index], index) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
