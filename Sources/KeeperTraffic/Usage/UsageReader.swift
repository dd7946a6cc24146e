import Basics
import FoundationEssentials
import KeeperCore
import KeeperStore
import Threads

/// Reads a day's usage from the store; those who ask at about the same time share one reading.
actor UsageReader {
    /// A full day takes a megabyte.
    private static let maxDays = 3
    /// The labels are dropped when nobody has asked for this long.
    private static let idleTime = Duration.seconds(60)
    /// Twice what a full day needs; only somebody else's rows could make it more.
    private static let maxPages = 60

    private let store: any TrafficStore
    private let keyring: Keyring
    private let reads = SharedReads<BeijingDay, Result<DayUsage, StoreError>>(lifetime: .seconds(1))
    /// The labels that have been opened, by their row's id; that is most of the work, and only the counts change.
    private var labels: [BeijingDay: [String: UsageLabel]] = [:]
    private var lastAskedAt = ContinuousClock.now

    init(store: any TrafficStore, keyring: Keyring) {
        self.store = store
        self.keyring = keyring
    }

    /// The usage of a day; with `isUrgent`, it includes all that was written before this call.
    func read(_ day: BeijingDay, isUrgent: Bool = false) async throws(StoreError) -> DayUsage {
        let age = BeijingDay(of: .now).number - day.number
        guard age <= TrafficLimits.usageDays else { return DayUsage() }

        lastAskedAt = .now
        if labels[day] == nil, labels.count >= Self.maxDays {
            labels = [:]
        }
        return try await reads.value(for: day, startsAnew: isUrgent) { await self.outcome(ofReading: day) }.get()
    }

    func forgetWhatIsStale() async {
        await reads.removeStale()
        if .now - lastAskedAt > Self.idleTime {
            labels = [:]
        }
    }

    private func outcome(ofReading day: BeijingDay) async -> Result<DayUsage, StoreError> {
        var usage = DayUsage()
        var cursor: String?
        for _ in 1...Self.maxPages {
            do {
                let page = try await store.usage(day: day.number, cursor: cursor)
                enter(page.rows, of: day, in: &usage)
                cursor = page.next
            } catch {
                return .failure(error)
            }
            if cursor == nil { break }
        }
        return .success(usage)
    }

    private func enter(_ rows: [UsageRow], of day: BeijingDay, in usage: inout DayUsage) {
        for row in rows {
            switch label(of: row, on: day) {
            case .key(let key): usage.rows[key] = row.counts
            case .hour(let hour): usage.hours[hour] = row.counts
            case nil: continue
            }
        }
    }

    private func label(of row: UsageRow, on day: BeijingDay) -> UsageLabel? {
        if let known = labels[day]?[row.id] { return known }
        let lines = keyring.decryptTable(row.label, context: UsageLabel.context(id: row.id, day: day))
        guard let label = lines.first.flatMap(UsageLabel.init(fields:)) else { return nil }
        labels[day, default: [:]][row.id] = label
        return label
    }
}
