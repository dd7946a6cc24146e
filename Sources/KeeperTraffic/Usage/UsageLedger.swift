import KeeperCore
import KeeperStore

/// Adds one node's counts to the store's rows of one day.
///
/// It remembers each row that it has written, so that a label is sealed once a day and not once a second.
struct UsageLedger {
    /// The rows of a day; `UsageRow.Increment` says how clients share them.
    static let maxRows = 4000
    /// Reads get new rows only while there are fewer than this, since the alarm about a quota needs the rows of calls.
    static let maxRowsForReads = maxRows / 2
    /// Beyond `maxRows`, there is room for the remainders of this many clients.
    static let maxRemainders = 1000

    /// A client's reads and its calls each have their own share of the rows.
    private struct Owner: Hashable {
        let client: String
        let isReading: Bool

        init(of key: UsageKey, counting counts: UsageCounts) {
            client = key.client
            isReading = counts.reads > 0
        }
    }

    private struct Entry {
        let id: String
        let encryptedLabel: String
        let owner: String?
        /// Whether the store has had no room for it.
        var isRefused = false
    }

    let day: BeijingDay
    /// What this node has counted since it started, for the alarms while the store is away.
    private(set) var own = DayUsage()

    private let store: any TrafficStore
    private let keyring: Keyring
    private var entries: [UsageLabel: Entry] = [:]
    private var rowCounts: [Owner: Int] = [:]

    init(day: BeijingDay, store: any TrafficStore, keyring: Keyring) {
        self.day = day
        self.store = store
        self.keyring = keyring
    }

    /// Counts the requests of one hour here, and returns the rows that `write` has to add to.
    mutating func enter(_ counts: [UsageKey: UsageCounts], hour: Int) -> [UsageLabel: UsageCounts] {
        var rows: [UsageLabel: UsageCounts] = [:]
        var total = UsageCounts()
        for (key, counts) in counts {
            let key = admitted(key, counting: counts)
            own.rows[key, default: UsageCounts()] += counts
            rows[.key(key), default: UsageCounts()] += counts
            total += counts
        }
        rows[.hour(hour)] = total
        return rows
    }

    /// Adds to the store's rows; what finds no room there is added to its `overflow`.
    mutating func write(_ rows: [UsageLabel: UsageCounts]) async throws(StoreError) {
        var unwritten = rows
        // What is refused moves on to its client's remainder, and then to the rest, so three rounds are enough.
        for _ in 1...3 {
            let attempted = redirectingRefused(unwritten)
            unwritten = [:]
            for chunk in Array(attempted).chunks {
                let increments = chunk.map { increment(of: $0.key, by: $0.value) }
                let refusedIDs = try await store.add(increments, day: day.number)
                for (row, increment) in zip(chunk, increments) where refusedIDs.contains(increment.row.id) {
                    entries[row.key]?.isRefused = true
                    unwritten[row.key] = row.value
                }
            }
        }
    }

    /// Applies the store's rule to what this node has seen, which bounds its memory while the store says nothing.
    private mutating func admitted(_ key: UsageKey, counting counts: UsageCounts) -> UsageKey {
        if own.rows[key] != nil || key == .rest { return key }
        let freeRows = Self.limit(for: .key(key), counting: counts) - own.rows.count
        if key.isOverflow {
            return freeRows > 0 ? key : .rest
        }
        let owner = Owner(of: key, counting: counts)
        guard rowCounts[owner, default: 0] < freeRows else { return admitted(key.overflow, counting: counts) }
        rowCounts[owner, default: 0] += 1
        return key
    }

    private func redirectingRefused(_ rows: [UsageLabel: UsageCounts]) -> [UsageLabel: UsageCounts] {
        var redirected: [UsageLabel: UsageCounts] = [:]
        for (var label, counts) in rows {
            while case .key(let key) = label, key != .rest, entries[label]?.isRefused == true {
                label = .key(key.overflow)
            }
            redirected[label, default: UsageCounts()] += counts
        }
        return redirected
    }

    private mutating func increment(of label: UsageLabel, by counts: UsageCounts) -> UsageRow.Increment {
        let entry = entries[label] ?? makeEntry(for: label, counting: counts)
        entries[label] = entry
        let row = UsageRow(id: entry.id, label: entry.encryptedLabel, counts: counts)
        return UsageRow.Increment(row, owner: entry.owner, limit: Self.limit(for: label, counting: counts))
    }

    /// Ids differ from day to day, so that nobody can follow a row through the month.
    private func makeEntry(for label: UsageLabel, counting counts: UsageCounts) -> Entry {
        let id = keyring.id(of: [String(day.number)] + label.fields)
        let encryptedLabel = keyring.encryptTable([label.fields], context: UsageLabel.context(id: id, day: day))
        guard case .key(let key) = label, !key.isOverflow else {
            return Entry(id: id, encryptedLabel: encryptedLabel, owner: nil)
        }
        let owner = Owner(of: key, counting: counts)
        let ownerID = keyring.id(of: [String(day.number), owner.isReading ? "reader" : "caller", owner.client])
        return Entry(id: id, encryptedLabel: encryptedLabel, owner: ownerID)
    }

    /// The hours and the rest always find room, so the day's totals are exact.
    private static func limit(for label: UsageLabel, counting counts: UsageCounts) -> Int {
        guard case .key(let key) = label, key != .rest else {
            return maxRows + maxRemainders + BeijingDay.hourCount + 1
        }
        if key.isOverflow { return maxRows + maxRemainders }
        return counts.reads > 0 ? maxRowsForReads : maxRows
    }
}
