import HTTPTypes
import KeeperMessages
import Synchronization

/// Bounds the calls in flight: all together, and those of one holder.
final class Places: Sendable {
    /// One call in flight, for as long as this object lives.
    final class Place: Sendable {
        private let places: Places
        private let holder: String

        fileprivate init(in places: Places, holder: String) {
            self.places = places
            self.holder = holder
        }

        deinit { places.release(for: holder) }
    }

    private let total: Int
    private let each: Int
    private let taken = Mutex<[String: Int]>([:])

    init(total: Int, each: Int) {
        self.total = total
        self.each = each
    }

    var count: Int { taken.withLock { $0.values.reduce(0, +) } }

    /// Throws 429 with errcode -1 if there is none left, since nothing has been sent.
    func take(for holder: String) throws(Failure) -> Place {
        let isTaken = taken.withLock { taken in
            guard taken[holder, default: 0] < each, taken.values.reduce(0, +) < total else { return false }
            taken[holder, default: 0] += 1
            return true
        }
        guard isTaken else { throw Failure(.tooManyRequests, .gatewayBusy, errcode: -1) }
        return Place(in: self, holder: holder)
    }

    private func release(for holder: String) {
        taken.withLock { taken in
            let left = taken[holder, default: 1] - 1
            taken[holder] = left > 0 ? left : nil
        }
    }
}
