import Basics
import Drills
import FoundationEssentials
import Localization

/// The statistics and violations from one storm.
package struct StormResult: Sendable {
    private struct Document: Encodable {
        let drill = StormDrill.name
        let seed: UInt64
        let seconds: Int64
        let reads: Int
        let failedReads: Int
        let deadTokenSeconds: Double
        let rotations: Int
        let overlaps: Int
        let callsSucceeded: Int
        let callsRepeated: Int
        let pushesAcknowledged: Int
        let eventsLost: Int
        let eventsRepeated: Int
        let changesAcknowledged: Int
        let changesLost: Int
        let violations: [String]
        let schedule: [String]
    }

    /// A longer list would bury the other findings.
    private static let maxExamples = 10
    /// A limit that catches runaway rotation loops.
    ///
    /// Forced refreshes, renewals and recovery together need only about six rotations a minute.
    private static let maxRotationsPerMinute = 15

    let storm: StormDrill
    /// When the load started.
    ///
    /// Use this to correlate steps with the node logs.
    var start = Date.now
    var recording = Recording()
    /// The number of acknowledged pushes.
    var pushes = 0
    /// The number of acknowledged pushes that got a reply.
    var replies = 0
    /// For each subscriber, how many acknowledged events never arrived.
    var lostEvents: [String: Int] = [:]
    var repeatedEvents = 0
    /// The number of acknowledged changes.
    var changes = 0
    var lostChanges: [String] = []
    /// Failures outside the recording, such as a node that crashed.
    var errors: [String] = []
    /// Everything that the nodes have logged.
    package internal(set) var logs = ""

    package var hasPassed: Bool { violations.isEmpty }

    /// A plain-text summary.
    ///
    /// If the storm failed, it also lists the violations and the fault schedule.
    package var text: String {
        let status = hasPassed ? "ok" : "FAILED"
        let redisFlag =
            switch storm.redis {
            case .single: ""
            case .sentinel: " --sentinel"
            case .cluster: " --redis-cluster"
            }
        let summary = """
            storm --seed \(storm.seed) --duration \(storm.duration.text)\(redisFlag): \(status)
                reads      \(recording.reads.count), \(recording.failedReads) failed, \
            dead token for \(recording.deadTime.millisecondsText)
                rotations  \(recording.rotations), \(recording.overlaps) overlapped
                calls      \(callsSucceeded) of \(recording.gatewayCalls.count) succeeded, \
            \(recording.repeatedCalls) sent twice
                logins     \(recording.failedChecks.count) failed
                pushes     \(pushes) acknowledged, \(replies) with a reply
                events     \(lostEventCount) lost, \(repeatedEvents) repeated, \
            across \(CallbackLoad.Subscriber.allCases.count) subscribers
                changes    \(changes) acknowledged, \(lostChanges.count) lost
            """
        guard !hasPassed else { return summary }

        return """
            \(summary)
            Violations:
            \(indented(violations))
            Schedule for seed \(storm.seed), in seconds since \(start):
            \(indented(timeline))
            """
    }

    /// The statistics and fault schedule as one line of JSON.
    package var json: String {
        let document = Document(
            seed: storm.seed,
            seconds: recording.length.wholeSeconds,
            reads: recording.reads.count,
            failedReads: recording.failedReads,
            deadTokenSeconds: recording.deadTime.inSeconds,
            rotations: recording.rotations,
            overlaps: recording.overlaps,
            callsSucceeded: callsSucceeded,
            callsRepeated: recording.repeatedCalls,
            pushesAcknowledged: pushes,
            eventsLost: lostEventCount,
            eventsRepeated: repeatedEvents,
            changesAcknowledged: changes,
            changesLost: lostChanges.count,
            violations: violations,
            schedule: timeline
        )
        return String(utf8: JSON.encode(document, snakeCase: true))
    }

    private var callsSucceeded: Int { recording.gatewayCalls.count { $0.outcome == .succeeded } }

    private var lostEventCount: Int { lostEvents.values.reduce(0, +) }

    private var violations: [String] {
        let minutes = Int(recording.length.wholeSeconds) / 60 + 1
        let recorded = recording.violations(expectedRotations: minutes * Self.maxRotationsPerMinute)
        var violations = errors + recorded.map { $0.text(in: .english) }

        for (subscriber, count) in lostEvents.sorted(by: { $0.key < $1.key }) where count > 0 {
            violations.append("subscriber \(subscriber) never received \(count) of \(pushes) acknowledged events")
        }
        violations += lostChanges.prefix(Self.maxExamples)

        // Without this, a load that did no work would pass every check.
        let work = [
            "no token was rotated": recording.rotations,
            "no push was acknowledged": pushes,
            "no push got a reply": replies,
            "no change was acknowledged": changes,
        ]
        return violations + work.filter { $0.value == 0 }.keys.sorted()
    }

    /// The steps as they were applied, interleaved with the first failed requests and dead tokens.
    private var timeline: [String] {
        var notes = recording.notes
        for read in recording.reads.filter(\.hasFailed).prefix(Self.maxExamples) {
            notes.append(DrillNote(time: read.end, text: Localized(verbatim: "! a read for \(read.app) failed")))
        }
        for request in recording.unexcusedFailures.prefix(Self.maxExamples) {
            notes.append(DrillNote(time: request.start, text: Localized(verbatim: "! \(request.name) failed")))
        }
        var deadTokens: Set<Int?> = []
        for read in recording.reads where read.isDead && deadTokens.insert(read.tokenHash).inserted {
            notes.append(DrillNote(time: read.end, text: Localized(verbatim: "! a dead token for \(read.app)")))
        }

        return notes.sorted { $0.time < $1.time }.map { $0.line(in: .english) }
    }

    private func indented(_ lines: [String]) -> String {
        lines.map { "    " + $0 }.joined(separator: "\n")
    }
}
