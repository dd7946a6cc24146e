import Basics
package import Localization

/// What callers and WeChat saw of a cluster under load.
///
/// Times count from the start of the load.
package struct Recording: Sendable {
    struct Read {
        enum Outcome {
            case token(String)
            /// The reason is a status such as `HTTP 503`, or libcurl's error.
            case failure(reason: String)
        }

        let app: String
        let start: Duration
        let end: Duration
        let outcome: Outcome
        /// Whether WeChat no longer accepted the token when the read ended.
        let isDead: Bool

        var hasFailed: Bool { token == nil }

        var token: String? {
            guard case .token(let token) = outcome else { return nil }
            return token
        }
    }

    /// What a node answered when it was asked whether it leads.
    struct RoleSample {
        let time: Duration
        let isLeader: Bool
    }

    /// A call by which a node fetched or checked a token.
    struct TokenCall {
        let start: Duration
        let end: Duration
        let didIssueToken: Bool
    }

    struct Note {
        let time: Duration
        let text: Localized
    }

    /// How long the load ran; a request that was open then ends later.
    var length = Duration.zero
    /// In the order in which they ended.
    var reads: [Read] = []
    var rolesByNode: [String: [RoleSample]] = [:]
    var gatewayCalls: [GatewayCall] = []
    var tokenCalls: [TokenCall] = []
    var notes: [Note] = []
    /// The longest wait for a new leader, if the fault called for one.
    var takeover: Duration?
    /// The number of pairs of rotating calls for one app that were open at the same time.
    var overlaps = 0
    /// Why the run was cut short.
    var error: String?

    /// The number of reads that returned no token within ten seconds, or within thirty if the plan is patient.
    var failedReads: Int { reads.count(where: \.hasFailed) }

    /// The number of gateway calls that WeChat carried out more than once.
    var repeatedCalls: Int { gatewayCalls.count(where: \.wasRepeated) }

    /// The number of tokens that WeChat issued.
    package var rotations: Int { tokenCalls.count(where: \.didIssueToken) }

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
    package func violations(neededRotations: Int = 0, maxDeadTime: Duration = .seconds(5)) -> [Localized] {
        var violations: [Localized] = []
        if let error {
            violations.append(Localized(en: "\(verbatim: error)", zh: "演练中断：\(verbatim: error)"))
        }
        violations += readViolations(maxDeadTime: maxDeadTime)
        violations += callViolations

        if overlaps > 0 {
            violations.append(Localized(en: "overlapping calls: \(overlaps)", zh: "刷新请求重叠了 \(overlaps) 次"))
        }
        let needless = rotations - neededRotations
        if needless > 0 {
            violations.append(Localized(en: "needless rotations: \(needless)", zh: "多刷新了 \(needless) 次 token"))
        }
        return violations
    }

    private func readViolations(maxDeadTime: Duration) -> [Localized] {
        var violations: [Localized] = []
        if reads.isEmpty {
            violations.append(Localized(en: "nothing was read", zh: "没有发出任何读取"))
        }
        if case .failure(let reason) = reads.first(where: \.hasFailed)?.outcome {
            violations.append(
                Localized(
                    en: "\(failedReads) of \(reads.count) reads failed, the first with \(verbatim: reason)",
                    zh: "\(reads.count) 次读取中有 \(failedReads) 次失败，第一次的原因：\(verbatim: reason)"
                )
            )
        }
        if deadTime > maxDeadTime {
            let time = deadTime.millisecondsText
            violations.append(Localized(en: "a dead token was served for \(time)", zh: "失效的 token 持续返回了 \(time)"))
        }
        return violations
    }

    /// A fault may cost some calls their answer, so that is no violation.
    private var callViolations: [Localized] {
        var violations: [Localized] = []
        if !gatewayCalls.isEmpty, !gatewayCalls.contains(where: { $0.outcome == .done }) {
            violations.append(Localized(en: "no gateway call succeeded", zh: "网关调用全部失败"))
        }
        if repeatedCalls > 0 {
            violations.append(
                Localized(en: "gateway calls carried out twice: \(repeatedCalls)", zh: "\(repeatedCalls) 次网关调用被重复执行")
            )
        }
        let misreported = gatewayCalls.count(where: \.wasMisreported)
        if misreported > 0 {
            violations.append(
                Localized(
                    en: "gateway calls whose answer contradicts what WeChat did: \(misreported)",
                    zh: "\(misreported) 次网关调用的响应与微信的实际执行结果不符"
                )
            )
        }
        return violations
    }
}

extension Duration {
    /// Such as `1250 ms`.
    var millisecondsText: String { "\(milliseconds) ms" }
}
