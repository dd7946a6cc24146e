import Basics

/// What callers and WeChat saw of a cluster under load.
///
/// Times count from the start of the load.
package struct Recording: Sendable {
    struct Read {
        let app: String
        let start: Duration
        let end: Duration
        /// Nil if the read failed.
        let token: String?
        /// Whether WeChat no longer accepted the token when the read ended.
        let isDead: Bool

        var hasFailed: Bool { token == nil }
    }

    /// What a node answered when it was asked whether it leads.
    struct RoleSample {
        let time: Duration
        let isLeader: Bool
    }

    struct WeChatCall {
        let start: Duration
        let end: Duration
        let didIssueToken: Bool
    }

    struct Note {
        let time: Duration
        let text: String
    }

    var length = Duration.zero
    /// In the order in which they ended.
    var reads: [Read] = []
    var rolesByNode: [String: [RoleSample]] = [:]
    var calls: [WeChatCall] = []
    var notes: [Note] = []
    /// The longest wait for a new leader, if the fault called for one.
    var takeover: Duration?
    /// The number of pairs of rotating calls for one app that were open at the same time.
    var overlaps = 0
    /// Why the run was cut short.
    var error: String?

    /// The number of reads that returned no token within ten seconds, or within thirty if the plan is patient.
    var failedReads: Int { reads.count(where: \.hasFailed) }

    /// The number of tokens that WeChat issued.
    package var rotations: Int { calls.count(where: \.didIssueToken) }

    /// The longest time for which callers kept getting one dead token.
    package var deadTime: Duration {
        let deadReadsByToken = Dictionary(grouping: reads.filter(\.isDead), by: \.token)
        var longest = Duration.zero
        for reads in deadReadsByToken.values {
            guard let first = reads.first, let last = reads.last else { continue }
            longest = max(longest, last.end - first.start)
        }
        return longest
    }

    /// The number of reads that returned a token of this app which WeChat no longer accepted.
    package func deadReads(of app: String) -> Int {
        reads.count { $0.app == app && $0.isDead }
    }

    /// The promises that hold under every fault and were broken here, given how many rotations had a reason.
    package func violations(neededRotations: Int = 0, maxDeadTime: Duration = .seconds(5)) -> [String] {
        var violations: [String] = []
        if let error {
            violations.append(error)
        }
        if reads.isEmpty {
            violations.append("nothing was read")
        }
        if failedReads > 0 {
            violations.append("\(failedReads) of \(reads.count) reads failed")
        }
        if deadTime > maxDeadTime {
            violations.append("a dead token was served for \(deadTime.milliseconds) ms")
        }
        if overlaps > 0 {
            violations.append("overlapping calls: \(overlaps)")
        }
        if rotations > neededRotations {
            violations.append("needless rotations: \(rotations - neededRotations)")
        }
        return violations
    }
}
