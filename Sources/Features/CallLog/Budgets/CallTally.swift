/// One client's calls on one day, by the node process that sent them.
///
/// Only that process raises its count, and a merge keeps the higher one. So tallies can be merged in any order and any
/// number of times, and each node can restore a store that has lost them.
struct CallTally: Equatable {
    /// Bounds the stored size if nodes keep restarting.
    ///
    /// The processes with the fewest calls are forgotten.
    private static let maxProcesses = 256
    /// Higher than any real count, and low enough that the total cannot overflow.
    private static let maxCount = 1 << 48

    private(set) var total = 0
    private var counts: [UInt64: Int] = [:]

    mutating func addCall(by process: UInt64) {
        counts[process, default: 0] += 1
        total += 1
    }

    mutating func merge(_ other: CallTally) {
        counts.merge(other.counts, uniquingKeysWith: max)
        if counts.count > Self.maxProcesses {
            let highest = counts.sorted { ($0.value, $0.key) > ($1.value, $1.key) }.prefix(Self.maxProcesses)
            counts = Dictionary(uniqueKeysWithValues: Array(highest))
        }
        total = counts.values.reduce(0, +)
    }
}

extension CallTally {
    /// The stored form.
    var table: [[String]] {
        counts.map { [String($0.key), String($0.value)] }
    }

    init(table: [[String]]) {
        for fields in table.prefix(Self.maxProcesses) where fields.count >= 2 {
            guard let process = UInt64(fields[0]), let count = Int(fields[1]) else { continue }
            counts[process] = min(max(count, 0), Self.maxCount)
        }
        total = counts.values.reduce(0, +)
    }
}
