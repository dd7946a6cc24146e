/// A count for each case of an enum, exported as a metric with one label.
///
/// Every case starts at zero, because Prometheus's `increase` would otherwise miss its first event.
package struct LabeledCounter<Label: CaseIterable & RawRepresentable<String>>: Sendable {
    /// The counts, keyed by the raw values of the cases.
    package private(set) var counts: [String: Int] = [:]

    package init() {
        for label in Label.allCases {
            counts[label.rawValue] = 0
        }
    }

    package var total: Int { counts.values.reduce(0, +) }

    package mutating func increment(_ label: Label) {
        counts[label.rawValue, default: 0] += 1
    }
}
