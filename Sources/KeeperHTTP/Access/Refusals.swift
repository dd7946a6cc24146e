internal import HTTPTypes
internal import KeeperCore
internal import Synchronization

/// Requests that are refused for who asks or how often: counted, and the first from each address told in the log.
///
/// Promises: whoever tries many wrong keys is told to wait, while a right key from the same address is answered as
/// ever, for it may be the address of a load balancer. No key is kept or logged. Does not promise: that a key cannot be
/// guessed; that is what its length is for.
final class Refusals: Sendable {
    /// Wrong keys that one address may try before it is told to wait.
    static let wrongKeys = Allowance.Rate(burst: 100, interval: .seconds(1))
    /// An address that is refused again is told again after so long.
    static let silence: Duration = .seconds(3600)
    /// So many addresses are remembered; one more, and all are forgotten.
    static let mostRemembered = 16_384
    /// Those that have a line of their own in the audit: the first of an address, and all others.
    ///
    /// Together that is one a second at last, whoever asks: some ten megabytes a day.
    static let firstLines = Allowance.Rate(burst: 1000, interval: .seconds(1))
    static let otherLines = Allowance.Rate(burst: 100, interval: .seconds(1))
    /// The others have one together.
    static let sums = Allowance.Rate(burst: 1, interval: .seconds(60))
    /// No key or a wrong one; no right to what is asked; too often.
    static let statuses = [401, 403, 429]

    private struct Refused: Hashable {
        let address: NetworkAddress
        let cause: Cause
    }

    /// Why a caller is refused.
    private enum Cause: Hashable {
        /// What it asks is answered by this.
        case status(Int)
        /// It shows a certificate for which nobody vouches, and does not come as far as asking.
        case certificate
    }

    private struct State {
        var counts = Dictionary(uniqueKeysWithValues: statuses.map { ($0, 0) })
        var toldAt: [Refused: Instant] = [:]
        var tries: [NetworkAddress: Allowance] = [:]
        var lines = Allowance()
        var sums = Allowance()
        var withoutLine = 0
    }

    private let origin: ContinuousClock.Instant
    private let state = Mutex(State())
    private let log: RateLimitedLog

    init(log: RateLimitedLog, origin: ContinuousClock.Instant = .now) {
        self.log = log
        self.origin = origin
    }

    /// How many requests were refused, by status.
    var counts: [Int: Int] { state.withLock { $0.counts } }

    /// A request is answered with a status; another than those that are counted is no refusal.
    ///
    /// Returns whether it is the first of its kind to this address for a while.
    @discardableResult
    func note(
        _ status: HTTPResponse.Status, to address: NetworkAddress, at moment: ContinuousClock.Instant = .now
    ) -> Bool {
        let isNews = isNews(.status(status.code), status.code, to: address, at: moment)
        if isNews { log.warn("refuses a caller at \(address) with \(status.code)", at: moment) }
        return isNews
    }

    /// A connection ends before anything is asked, for no authority vouches for the certificate that the caller shows.
    ///
    /// Counts as a 401.
    func noteCertificate(from address: NetworkAddress, at moment: ContinuousClock.Instant = .now) {
        guard isNews(.certificate, 401, to: address, at: moment) else { return }
        log.warn(
            "refuses the certificate of a caller at \(address): it has ended, or comes from no authority of "
                + "node.tls.client-ca",
            at: moment)
    }

    /// Counts a refusal; returns whether its address has not been told of for a while.
    private func isNews(
        _ cause: Cause, _ status: Int, to address: NetworkAddress, at moment: ContinuousClock.Instant
    ) -> Bool {
        let now = Instant(moment - origin)
        return state.withLock { state in
            guard let count = state.counts[status] else { return false }
            state.counts[status] = count + 1
            let refused = Refused(address: address.subscriber, cause: cause)
            if let toldAt = state.toldAt[refused], now - toldAt < Self.silence { return false }
            if state.toldAt.count >= Self.mostRemembered { state.toldAt = [:] }
            state.toldAt[refused] = now
            return true
        }
    }

    /// Whether a refusal has a line of its own in the audit; if not, it is summed up.
    func haveLine(isFirst: Bool, at moment: ContinuousClock.Instant = .now) -> Bool {
        let now = Instant(moment - origin)
        return state.withLock { state in
            let isTold = state.lines.takeIfAllowed(isFirst ? Self.firstLines : Self.otherLines, at: now)
            if !isTold { state.withoutLine += 1 }
            return isTold
        }
    }

    /// The line for all that had none; nil if there were none, or if it was asked for less than a minute ago.
    func sum(isLast: Bool = false, at moment: ContinuousClock.Instant = .now) -> AuditRecord? {
        let now = Instant(moment - origin)
        return state.withLock { state in
            guard state.withoutLine > 0, isLast || state.sums.takeIfAllowed(Self.sums, at: now) else { return nil }
            var record = AuditRecord("refused", .refused)
            record.count = state.withoutLine
            state.withoutLine = 0
            return record
        }
    }

    /// A key was tried that nobody has.
    ///
    /// Returns how long to wait before the next, if there have been too many.
    func wrongKey(from address: NetworkAddress, at moment: ContinuousClock.Instant = .now) -> Duration? {
        let now = Instant(moment - origin)
        return state.withLock { state in
            var tries = state.tries[address.subscriber] ?? Allowance()
            guard tries.takeIfAllowed(Self.wrongKeys, at: now) else { return tries.next(Self.wrongKeys) - now }
            if state.tries.count >= Self.mostRemembered { state.tries = [:] }
            state.tries[address.subscriber] = tries
            return nil
        }
    }
}
