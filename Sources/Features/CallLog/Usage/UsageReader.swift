import KeeperCore

/// Reads a day's usage from the store, sharing one read among requests that arrive close together.
actor UsageReader {
    private struct Reading {
        let task: Task<Result<DayUsage, StoreError>, Never>
        let staleAt: ContinuousClock.Instant
    }

    private static let freshness = Duration.seconds(1)
    /// A full day takes about 1 MB.
    private static let maxDays = 3
    /// The cached labels are dropped after this long without a query.
    private static let idleTime = Duration.seconds(60)
    /// Twice what a full day needs, which could only be exceeded by rows that we did not write.
    private static let maxPages = 60

    private let store: any TrafficStore
    private let seal: TrafficSeal
    private var readings: [BeijingDay: Reading] = [:]
    /// The decrypted labels by row id, cached because decryption is most of the work and only the counts change.
    private var labels: [BeijingDay: [String: UsageLabel]] = [:]
    private var lastAskedAt = ContinuousClock.now

    init(store: any TrafficStore, seal: TrafficSeal) {
        self.store = store
        self.seal = seal
    }

    /// Returns a day's usage, which with `isUrgent` includes everything written before this call.
    func read(_ day: BeijingDay, isUrgent: Bool = false) async throws(StoreError) -> DayUsage {
        let age = BeijingDay(of: .now).number - day.number
        guard age <= TrafficLimits.usageDays else { return DayUsage() }

        lastAskedAt = .now
        forgetWhatIsStale()
        if let reading = readings[day], !isUrgent {
            return try await reading.task.value.get()
        }
        if labels[day] == nil, labels.count >= Self.maxDays {
            readings = [:]
            labels = [:]
        }
        // The task is shared, so no caller may cancel it. It always finishes, because each of its steps has a timeout.
        let task = Task { await outcome(ofReading: day) }
        readings[day] = Reading(task: task, staleAt: .now + Self.freshness)
        return try await task.value.get()
    }

    func forgetWhatIsStale() {
        readings = readings.filter { .now < $0.value.staleAt }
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
        let lines = seal.open(row.label, for: UsageLabel.purpose(id: row.id, day: day))
        guard let label = lines.first.flatMap(UsageLabel.init(fields:)) else { return nil }
        labels[day, default: [:]][row.id] = label
        return label
    }
}
