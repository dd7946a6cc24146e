/// Three counters of one day, and the sealed text that says what they count.
package struct UsageRow: Equatable, Sendable {
    package let id: String
    package let label: String
    package let counts: UsageCounts

    package init(id: String, label: String, counts: UsageCounts) {
        self.id = id
        self.label = label
        self.counts = counts
    }

    /// What to add to a row, and on what terms the row may be created.
    ///
    /// A new row needs the day to have fewer than `limit` rows. With an owner, it also needs more free rows than that
    /// owner has already. So an owner who is alone gets half of all rows, and none can take the last from the others.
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

/// How many requests there were.
package struct UsageCounts: Equatable, Sendable {
    /// No real count gets here, and the sum of a day's rows cannot overflow.
    private static let max = 9_999_999_999_999

    package var calls = 0
    /// Those of `calls` that failed.
    package var failed = 0
    /// Those of `calls` that were reads, which the node answers by itself.
    package var reads = 0

    package init(calls: Int = 0, failed: Int = 0, reads: Int = 0) {
        self.calls = calls
        self.failed = failed
        self.reads = reads
    }

    /// Whether numbers that were found in a store can be true.
    var isPlausible: Bool { [calls, failed, reads].allSatisfy((0...Self.max).contains) }

    package static func += (sum: inout UsageCounts, other: UsageCounts) {
        sum.calls += other.calls
        sum.failed += other.failed
        sum.reads += other.reads
    }
}
