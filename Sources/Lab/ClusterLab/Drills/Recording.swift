import Basics
import Drills
package import Localization

/// A cluster's behavior under load, as seen by callers and by WeChat.
///
/// Times are relative to the start of the load.
package struct Recording: Sendable {
    /// Whether a node reported being the leader at one point in time.
    struct RoleSample {
        let time: Duration
        let isLeader: Bool
    }

    /// A call that a node made to fetch or check a token.
    struct TokenCall {
        let start: Duration
        let end: Duration
        let didIssueToken: Bool
    }

    /// How long the load ran.
    ///
    /// In-flight requests may finish after this.
    var length = Duration.zero
    /// The reads in order of completion.
    var reads: [TokenRead] = []
    var rolesByNode: [String: [RoleSample]] = [:]
    var gatewayCalls: [GatewayCall] = []
    var tokenCalls: [TokenCall] = []
    var failedChecks: [FailedRequest] = []
    /// If this is empty, the whole run counts as one fault from which the cluster must recover in time.
    var faults: [FaultPeriod] = []
    /// Reads that end during this time may fail.
    var readGracePeriod = Duration.zero..<Duration.zero
    var notes: [DrillNote] = []
    /// The longest wait for a new leader, if the fault required one.
    var takeover: Duration?
    /// The number of pairs of rotating calls for one app that were in flight at the same time.
    var overlaps = 0
    /// Why the run was aborted.
    var error: String?

    /// The number of reads that returned no token within 10 seconds (30 with long timeouts).
    var failedReads: Int { reads.count(where: \.hasFailed) }

    /// The number of gateway calls that WeChat executed more than once.
    var repeatedCalls: Int { gatewayCalls.count(where: \.wasRepeated) }

    /// The calls and checks that failed, in the order in which they began.
    private var failedRequests: [FailedRequest] {
        let failedCalls = gatewayCalls.filter { $0.outcome != .succeeded }
        let requests = failedChecks + failedCalls.map { FailedRequest(GatewayCall.path, from: $0.start, to: $0.end) }
        return requests.sorted { $0.start < $1.start }
    }

    var unexcusedFailures: [FailedRequest] {
        let wholeRun = FaultPeriod(from: .zero, excusing: .untilRecovery)
        return failedRequests.unexcused(by: faults.isEmpty ? [wholeRun] : faults)
    }

    /// The time from the start of the first failed call or check to the start of the last, or nil if none failed.
    var failingTime: Duration? {
        let requests = failedRequests
        guard let first = requests.first, let last = requests.last else { return nil }
        return last.start - first.start
    }

    /// The number of tokens that WeChat issued.
    package var rotations: Int { tokenCalls.count(where: \.didIssueToken) }

    /// The longest period during which callers kept getting the same dead token.
    package var deadTime: Duration {
        let readsByToken = Dictionary(grouping: reads, by: \.tokenHash)
        var longest = Duration.zero
        for reads in readsByToken.values {
            let deadReads = reads.filter(\.isDead)
            guard let firstDead = deadReads.first, let lastDead = deadReads.last else { continue }
            // The first dead read may have waited at a frozen node while the token was still valid.
            let validReads = reads.prefix { !$0.isDead }
            let lastSeenValid = validReads.last?.end ?? .zero
            let start = max(firstDead.start, lastSeenValid)
            longest = max(longest, lastDead.end - start)
        }
        return longest
    }

    /// Returns how many reads for this app returned an invalid token.
    package func deadReads(of app: String) -> Int {
        reads.count { $0.app == app && $0.isDead }
    }

    /// Checks the guarantees common to all drills, and returns any violations.
    package func violations(expectedRotations: Int = 0, maxDeadTime: Duration = .seconds(5)) -> [Localized] {
        var violations: [Localized] = []
        if let error {
            violations.append(Localized(en: "\(verbatim: error)", zh: "演练中断：\(verbatim: error)"))
        }
        violations += readViolations(maxDeadTime: maxDeadTime)
        violations += callViolations
        violations += recoveryViolations

        if overlaps > 0 {
            violations.append(Localized(en: "overlapping calls: \(overlaps)", zh: "刷新请求重叠了 \(overlaps) 次"))
        }
        let extra = rotations - expectedRotations
        if extra > 0 {
            violations.append(Localized(en: "unnecessary rotations: \(extra)", zh: "多刷新了 \(extra) 次 token"))
        }
        return violations
    }

    private func readViolations(maxDeadTime: Duration) -> [Localized] {
        var violations = reads.filter { !readGracePeriod.contains($0.end) }.violations
        if deadTime > maxDeadTime {
            let time = deadTime.millisecondsText
            violations.append(Localized(en: "a dead token was served for \(time)", zh: "失效的 token 持续返回了 \(time)"))
        }
        return violations
    }

    private var recoveryViolations: [Localized] {
        unexcusedFailures.grouped(by: \.name).compactMap { failed in
            guard let first = failed.first, let last = failed.last else { return nil }
            let from = first.start.secondsText
            let to = last.start.secondsText
            return Localized(
                en: """
                    \(failed.count) requests to \(first.name) failed between \(from) and \(to), when the cluster \
                    should have recovered
                    """,
                zh: "集群本应已经恢复，\(first.name) 却仍有 \(failed.count) 次请求失败（\(from) 到 \(to)）"
            )
        }
    }

    private var callViolations: [Localized] {
        var violations: [Localized] = []
        if !gatewayCalls.isEmpty, !gatewayCalls.contains(where: { $0.outcome == .succeeded }) {
            violations.append(Localized(en: "no gateway call succeeded", zh: "网关调用全部失败"))
        }
        if repeatedCalls > 0 {
            violations.append(
                Localized(en: "gateway calls executed twice: \(repeatedCalls)", zh: "\(repeatedCalls) 次网关调用被重复执行")
            )
        }
        let misreported = gatewayCalls.count(where: \.wasMisreported)
        if misreported > 0 {
            violations.append(
                Localized(
                    en: "gateway calls whose response contradicts what WeChat did: \(misreported)",
                    zh: "\(misreported) 次网关调用的响应与微信的实际执行结果不符"
                )
            )
        }
        return violations
    }
}
