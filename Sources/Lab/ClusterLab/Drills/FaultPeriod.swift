/// The time during which a fault was active, and which requests it may cause to fail.
///
/// Token reads are not judged this way, because the balancer retries them.
package struct FaultPeriod: Sendable {
    package enum Excuse: Sendable {
        case nothing
        /// The requests that were in flight when the fault began.
        case inFlight
        /// The requests that begin within ``FaultPeriod/recoveryTime`` of the first one that fails.
        case untilRecovery
        case everything
    }

    /// How long requests may keep failing after one node loses Redis, WeChat or its disk.
    static let recoveryTime = Duration.seconds(20)
    /// How long a fault still counts after its repair, while the nodes and the balancer catch up.
    static let settlingTime = Duration.seconds(5)
    /// How long it may take for a killed process to exit, and for the balancer to see its connections close.
    private static let killTime = Duration.seconds(1)

    let start: Duration
    /// Nil until the fault is repaired.
    var end: Duration?
    let excuse: Excuse

    package init(from start: Duration, to end: Duration? = nil, excusing excuse: Excuse) {
        self.start = start
        self.end = end
        self.excuse = excuse
    }

    fileprivate func overlaps(_ request: FailedRequest) -> Bool {
        if let end, request.start > end + Self.settlingTime { return false }
        return request.end >= start
    }

    fileprivate func excuses(_ request: FailedRequest, firstFailure: Duration) -> Bool {
        guard overlaps(request) else { return false }
        switch excuse {
        case .nothing: return false
        case .inFlight: return request.start <= start + Self.killTime
        case .untilRecovery: return request.start <= firstFailure + Self.recoveryTime
        case .everything: return true
        }
    }
}

/// A gateway call or a ``Check`` that did not succeed.
package struct FailedRequest: Equatable, Sendable {
    /// The request's path.
    let name: String
    let start: Duration
    let end: Duration

    package init(_ name: String, from start: Duration, to end: Duration) {
        self.name = name
        self.start = start
        self.end = end
    }
}

extension [FailedRequest] {
    /// Returns the failures that break a guarantee.
    ///
    /// The guarantees cover one fault at a time, so a request that meets several is always excused.
    package func unexcused(by faults: [FaultPeriod]) -> [FailedRequest] {
        var failures = filter { request in faults.count { $0.overlaps(request) } <= 1 }
        for fault in faults {
            guard let firstFailure = failures.filter(fault.overlaps).map(\.start).min() else { continue }
            failures.removeAll { fault.excuses($0, firstFailure: firstFailure) }
        }
        return failures
    }
}
