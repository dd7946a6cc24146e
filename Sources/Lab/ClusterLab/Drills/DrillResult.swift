import Basics
import Drills
import Localization

/// The combined results from all runs of a drill.
///
/// Counts are totals, and times are the worst case.
package struct DrillResult: Sendable {
    let drill: Drill
    let runs: [Recording]

    package init(_ drill: Drill, runs: [Recording]) {
        self.drill = drill
        self.runs = runs
    }

    package var hasPassed: Bool { violations.isEmpty }

    /// The guarantees that were violated.
    var violations: [Localized] {
        var violations = runs.flatMap { run in
            run.violations(expectedRotations: drill.expectedRotations, maxDeadTime: drill.maxDeadTime)
        }
        if let maxTakeover = drill.maxTakeover {
            for takeover in takeovers where takeover > maxTakeover {
                let time = takeover.millisecondsText
                violations.append(
                    Localized(en: "the takeover took \(time), which exceeds the limit", zh: "接管用了 \(time)，超过时限")
                )
            }
        }
        return violations
    }

    var reads: Int { sum(of: \.reads.count) }
    var failedReads: Int { sum(of: \.failedReads) }
    var overlaps: Int { sum(of: \.overlaps) }
    var needlessRotations: Int { sum { max(0, $0.rotations - drill.expectedRotations) } }
    var deadTime: Duration { runs.map(\.deadTime).max() ?? .zero }
    var failingTime: Duration? { runs.compactMap(\.failingTime).max() }
    var takeovers: [Duration] { runs.compactMap(\.takeover) }
    var calls: Int { sum(of: \.gatewayCalls.count) }
    var repeatedCalls: Int { sum(of: \.repeatedCalls) }
    /// The number of calls that WeChat executed even though the caller got no response.
    ///
    /// Retrying these would have executed them twice.
    var executedWithoutResponse: Int {
        sum { run in run.gatewayCalls.count { $0.outcome == .noResponse && $0.deliveries > 0 } }
    }

    func callCount(outcome: GatewayCall.Outcome) -> Int {
        sum { run in run.gatewayCalls.count { $0.outcome == outcome } }
    }

    private var englishViolations: [String] { violations.map { $0.text(in: .english) } }

    private var readsPerSecond: Int {
        let length = runs.map(\.length).reduce(.zero, +)
        let seconds = max(length.inSeconds, 1)
        return Int((Double(reads) / seconds).rounded())
    }

    private func sum(of figure: (Recording) -> Int) -> Int {
        runs.map(figure).reduce(0, +)
    }
}

// MARK: As a table

extension DrillResult {
    private static let table = DrillTable(
        [
            .runs, .reads, .rate, .failed, .deadToken, .calls, .noResponse, .failingFor, .twice, .overlaps, .needless,
            .newLeader, .limit,
        ],
        in: .english
    )

    /// The header row for terminal output.
    package static var tableHeading: String { table.heading }

    /// This drill's row of the table, plus one line for each violation.
    package var tableRow: String {
        var figures: [DrillTable.Column: String] = [
            .runs: String(runs.count),
            .reads: String(reads),
            .rate: String(readsPerSecond),
            .failed: String(failedReads),
            .deadToken: deadTime.millisecondsText,
            .calls: String(calls),
            .noResponse: String(callCount(outcome: .noResponse)),
            .twice: String(repeatedCalls),
            .overlaps: String(overlaps),
            .needless: String(needlessRotations),
        ]
        figures[.failingFor] = failingTime?.millisecondsText
        figures[.newLeader] = takeovers.max()?.millisecondsText
        figures[.limit] = drill.maxTakeover?.millisecondsText
        return Self.table.row(drill.name, figures: figures, violations: violations)
    }
}

// MARK: As JSON

extension DrillResult {
    private struct Document: Encodable {
        let drill: String
        let runs: Int
        let reads: Int
        let readsPerSecond: Int
        let failedReads: Int
        let callsSucceeded: Int
        let callsNotSent: Int
        let callsRejectedByWechat: Int
        let callsWithoutResponse: Int
        let callsRepeated: Int
        let overlaps: Int
        let needlessRotations: Int
        let deadTokenSeconds: Double
        let failingSeconds: Double?
        let takeoverSeconds: Double?
        let promisedTakeoverSeconds: Double?
        let violations: [String]
    }

    /// The statistics as one line of JSON.
    package var json: String {
        let document = Document(
            drill: drill.name,
            runs: runs.count,
            reads: reads,
            readsPerSecond: readsPerSecond,
            failedReads: failedReads,
            callsSucceeded: callCount(outcome: .succeeded),
            callsNotSent: callCount(outcome: .notSent),
            callsRejectedByWechat: callCount(outcome: .rejectedByWeChat),
            callsWithoutResponse: callCount(outcome: .noResponse),
            callsRepeated: repeatedCalls,
            overlaps: overlaps,
            needlessRotations: needlessRotations,
            deadTokenSeconds: deadTime.inSeconds,
            failingSeconds: failingTime?.inSeconds,
            takeoverSeconds: takeovers.max()?.inSeconds,
            promisedTakeoverSeconds: drill.maxTakeover?.inSeconds,
            violations: englishViolations
        )
        return String(utf8: JSON.encode(document, snakeCase: true))
    }
}
