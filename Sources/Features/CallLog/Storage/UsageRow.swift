/// Three counters for one day, and an encrypted label that says what they count.
package struct UsageRow: Equatable, Sendable {
    package let id: String
    package let label: String
    package let counts: UsageCounts

    package init(id: String, label: String, counts: UsageCounts) {
        self.id = id
        self.label = label
        self.counts = counts
    }

    /// The amounts to add to a row, and the conditions for creating it.
    ///
    /// A row is created only if the day has fewer than `limit` rows. If it has an owner, there must also be more free
    /// rows than that owner already has. A sole owner therefore gets half of all rows, and no owner can take the last
    /// ones from the others.
    package struct Increment: Sendable {
        package let row: UsageRow
        package let owner: String?
        package let limit: Int

        package init(_ row: UsageRow, owner: String?, limit: Int) {
            self.row = row
            self.owner = owner
            self.limit = limit
        }
    }

    package struct Page: Sendable {
        package var rows: [UsageRow] = []
        /// Nil on the last page.
        package var next: String?
    }
}

/// The request counts in a usage row.
package struct UsageCounts: Equatable, Sendable {
    /// Higher than any real count, and low enough that the sum of a day's rows cannot overflow.
    private static let max = 9_999_999_999_999

    package var calls = 0
    /// How many of `calls` failed.
    package var failed = 0
    /// How many of `calls` were reads, which the node serves by itself.
    package var reads = 0

    package init(calls: Int = 0, failed: Int = 0, reads: Int = 0) {
        self.calls = calls
        self.failed = failed
        self.reads = reads
    }

    /// Whether the counts are in range.
    ///
    /// Counts that come from a store are untrusted.
    var isPlausible: Bool { [calls, failed, reads].allSatisfy((0...Self.max).contains) }

    package static func += (sum: inout UsageCounts, other: UsageCounts) {
        sum.calls += other.calls
        sum.failed += other.failed
        sum.reads += other.reads
    }
}
