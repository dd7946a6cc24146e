import Alarms
import Basics
import FoundationEssentials
import KeeperCore
import Localization

/// Tracks a period in which most of an app's calls fail.
struct FailureStreak {
    private struct Counts {
        var calls = 0
        var failed = 0

        static func + (left: Counts, right: Counts) -> Counts {
            Counts(calls: left.calls + right.calls, failed: left.failed + right.failed)
        }
    }

    /// The calls in one 30-second interval.
    private struct Slice {
        var total = Counts()
        var clients: [String: Counts] = [:]
        /// The number of failures of each kind.
        var symptoms: [Symptom: Int] = [:]
        var explanations: [Symptom: Localized] = [:]

        mutating func add(_ call: CallRecord, hasFailed: Bool) {
            let counts = Counts(calls: call.count, failed: hasFailed ? call.count : 0)
            total = total + counts
            clients[call.client] = clients[call.client, default: Counts()] + counts
            if hasFailed {
                let symptom = Symptom(path: call.path, cause: call.cause)
                symptoms[symptom, default: 0] += call.count
                explanations[symptom] = explanations[symptom] ?? call.explanation
            }

            if clients.count > maxNames, let least = clients.min(by: { $0.value.failed < $1.value.failed }) {
                clients[least.key] = nil
            }
            if symptoms.count > maxNames, let rarest = symptoms.min(by: { $0.value < $1.value }) {
                symptoms[rarest.key] = nil
                explanations[rarest.key] = nil
            }
        }
    }

    private struct Symptom: Hashable {
        let path: String
        let cause: FailedCalls.Cause
    }

    /// The length of the sliding window.
    ///
    /// A streak must also last this long to raise an alarm.
    private static let window = Duration.seconds(300)
    private static let sliceMilliseconds = 30_000
    /// The minimum number of failures in the window for an alarm.
    private static let minFailures = 10
    /// The streak is over after this many calls without a failure, if they span `recoveryTime`.
    private static let recoveryCalls = 5
    private static let recoveryTime = Duration.seconds(10)
    /// The maximum number of distinct clients, and of distinct symptoms, in a slice.
    private static let maxNames = 10

    let start: Date
    private var lastFailure: Date
    private var lastSuccess: Date
    private var successesSinceFailure = 0
    private var slices: [Int: Slice] = [:]

    init(start: Date) {
        self.start = start
        lastFailure = start
        lastSuccess = start
    }

    mutating func addFailure(_ call: CallRecord) {
        lastFailure = max(lastFailure, call.at)
        successesSinceFailure = 0
        count(call, hasFailed: true)
    }

    mutating func addSuccess(_ call: CallRecord) {
        lastSuccess = max(lastSuccess, call.at)
        successesSinceFailure += call.count
        count(call, hasFailed: false)
    }

    /// Whether calls have recovered, most of them succeed, or none has failed for a whole window.
    func isOver(at now: Date) -> Bool {
        let hasRecovered = successesSinceFailure >= Self.recoveryCalls && lastSuccess - lastFailure >= Self.recoveryTime
        let total = total(at: now)
        return hasRecovered || total.failed * 2 <= total.calls
    }

    /// Returns nil while the streak is too short or has too few failures.
    func alarm(about app: AppID, at now: Date) -> Alarm? {
        let total = total(at: now)
        guard lastFailure - start >= Self.window, total.failed >= Self.minFailures else { return nil }

        var clients: [String: Counts] = [:]
        var symptoms: [Symptom: Int] = [:]
        for slice in recentSlices(at: now) {
            clients.merge(slice.clients, uniquingKeysWith: +)
            symptoms.merge(slice.symptoms, uniquingKeysWith: +)
        }
        guard let symptom = symptoms.max(by: { ($0.value, $0.key.path) < ($1.value, $1.key.path) })?.key else {
            return nil
        }
        let shares = clients.map { FailedCalls.Share(client: $0.key, calls: $0.value.calls, failed: $0.value.failed) }
        let worstFirst = shares.filter { $0.failed > 0 }.sorted { ($1.failed, $0.client) < ($0.failed, $1.client) }
        let named = Array(worstFirst.prefix(FailedCalls.maxClients))
        var calls = FailedCalls(app: app, path: symptom.path, cause: symptom.cause, clients: named)
        calls.explanation = recentSlices(at: now).compactMap { $0.explanations[symptom] }.last
        return .callsFailing(calls, percent: total.failed * 100 / total.calls)
    }

    private mutating func count(_ call: CallRecord, hasFailed: Bool) {
        let index = call.at.unixMilliseconds / Self.sliceMilliseconds
        if slices[index] == nil {
            slices = slices.filter { Self.isInWindow($0.key, at: call.at) }
        }
        slices[index, default: Slice()].add(call, hasFailed: hasFailed)
    }

    private func total(at now: Date) -> Counts {
        recentSlices(at: now).map(\.total).reduce(Counts(), +)
    }

    /// The slices in the window, oldest first.
    private func recentSlices(at now: Date) -> [Slice] {
        let recent = slices.filter { Self.isInWindow($0.key, at: now) }
        return recent.sorted { $0.key < $1.key }.map(\.value)
    }

    private static func isInWindow(_ index: Int, at now: Date) -> Bool {
        let end = Date(unixMilliseconds: (index + 1) * sliceMilliseconds)
        return now - end < window
    }
}
