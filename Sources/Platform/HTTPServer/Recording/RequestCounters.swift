import Alarms
import KeeperConfiguration
import KeeperCore

/// The values of `wxkeeper_requests_total`.
struct RequestCounters {
    struct Labels: Hashable {
        let client: String
        let kind: OutcomeSeries.Kind
        var hasFailed: Bool
    }

    private struct Counter {
        var total = 0
        /// The part of the total that a confined client may see (see `Tenures`).
        var inTenure = 0
        var tenureStart = Int.min

        mutating func add(_ count: Int, tenureStart: Int) {
            if tenureStart != self.tenureStart {
                self.tenureStart = tenureStart
                inTenure = 0
            }
            total += count
            inTenure += count
        }
    }

    /// Further clients are counted as `other`.
    private static let maxCounters = 2000

    private var counters: [Labels: Counter] = [:]

    mutating func add(_ record: RequestRecord, count: Int, tenures: Tenures) {
        guard let kind = record.kind else { return }
        var labels = Labels(client: record.client ?? "", kind: kind, hasFailed: record.failure != nil)
        var tenureStart = tenures.start(of: .client(labels.client))
        if counters[labels] == nil, counters.count >= Self.maxCounters {
            labels = Labels(client: "other", kind: kind, hasFailed: labels.hasFailed)
            tenureStart = .min
        }
        counters[labels, default: Counter()].add(count, tenureStart: tenureStart)

        // Start the other outcome at zero, or Prometheus's `increase` would miss the first failure.
        labels.hasFailed.toggle()
        counters[labels, default: Counter()].add(0, tenureStart: tenureStart)
    }

    /// The number of requests since the node started, as far as they are in a scope.
    func totals(in scope: Scope) -> [Labels: Int] {
        guard !scope.isEverything else { return counters.mapValues(\.total) }
        return counters.filter { scope.owns(client: $0.key.client, at: $0.value.tenureStart) }.mapValues(\.inTenure)
    }
}
