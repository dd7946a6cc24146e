import Basics
package import KeeperCore

/// The state of a token or ticket at one moment.
package struct IssuedCredentialState: Sendable {
    /// The app ID, or the corporation for a WeCom jsapi ticket.
    package let owner: String
    package let type: TokenType
    /// How much longer WeChat will accept the credential, or zero once it is invalid.
    package let remaining: Duration
    /// The remaining lifetime according to the original `expires_in`.
    package let nominalRemaining: Duration
    /// How many newer credentials have been issued.
    package let successorCount: Int
    package let isRevoked: Bool

    package var isAlive: Bool { remaining > .zero }
}

/// Issues tokens and tickets, and tracks their validity.
///
/// Where WeChat makes no guarantee, we assume the worst: a credential becomes invalid once there are two newer ones.
struct CredentialIssuer: Sendable {
    struct Issued {
        let value: String
        /// The 1-based position in its series.
        let number: Int
        let expiresAt: Instant
        let wasForced: Bool
        /// When WeChat stops accepting the credential.
        ///
        /// Because of the overlap period, this can be before or after `expiresAt`.
        var usableUntil: Instant
        var isRevoked = false

        func remainingLifetime(at now: Instant) -> Duration {
            isRevoked ? .zero : (expiresAt - now).atLeastZero
        }
    }

    /// Credentials that replace each other.
    private struct Series: Hashable {
        let owner: String
        let type: TokenType

        init(_ app: SimulatedApp, _ type: TokenType) {
            self.type = type
            if type == .ticket(.jsapi), let corporation = app.corporation {
                // All apps in a corporation share one jsapi ticket.
                owner = corporation
            } else {
                owner = app.id
            }
        }
    }

    private static let maxRememberedPerSeries = 32
    private static let ticketLength = 86

    /// How long a token or ticket is valid (7200 s on the real WeChat).
    let lifetime: Duration
    /// How long a replaced token or ticket stays valid (300 s on the real WeChat).
    let overlap: Duration
    private var random: SplitMix64
    /// Oldest first.
    private var issued: [Series: [Issued]] = [:]
    private var seriesByValue: [String: Series] = [:]

    init(lifetime: Duration, overlap: Duration, seed: UInt64) {
        self.lifetime = lifetime
        self.overlap = overlap
        self.random = SplitMix64(seed: seed)
    }

    /// The period at the end of a stable token's lifetime during which callers get a new token.
    var renewalWindow: Duration { min(overlap, lifetime / 4) }

    /// The minimum time between two forced refreshes.
    var minForceInterval: Duration { min(.seconds(30), overlap / 10) }

    func newest(_ type: TokenType, of app: SimulatedApp) -> Issued? {
        issued[Series(app, type)]?.last
    }

    /// Returns nil for a value that was never issued or has been dropped from the history.
    func state(of value: String, at now: Instant) -> IssuedCredentialState? {
        guard let series = seriesByValue[value] else { return nil }
        let history = issued[series, default: []]
        guard let index = history.lastIndex(where: { $0.value == value }) else { return nil }

        let credential = history[index]
        let successorCount = history.count - 1 - index
        let wasInvalidated = credential.isRevoked || successorCount > 1
        return IssuedCredentialState(
            owner: series.owner,
            type: series.type,
            remaining: wasInvalidated ? .zero : (credential.usableUntil - now).atLeastZero,
            nominalRemaining: (credential.expiresAt - now).atLeastZero,
            successorCount: successorCount,
            isRevoked: credential.isRevoked
        )
    }

    /// Issues a credential and starts the overlap period for the previous one.
    @discardableResult
    mutating func issue(
        _ type: TokenType,
        to app: SimulatedApp,
        isForced: Bool = false,
        at now: Instant
    ) -> Issued {
        let series = Series(app, type)
        var history = issued[series, default: []]

        let hasOverlap = type != .wecom
        if hasOverlap, let previous = history.last, previous.expiresAt > now {
            history[history.count - 1].usableUntil = now + overlap
        }

        let expiresAt = now + lifetime
        let credential = Issued(
            value: random.base64URL(count: type.isTicket ? Self.ticketLength : app.tokenLength),
            number: (history.last?.number ?? 0) + 1,
            expiresAt: expiresAt,
            wasForced: isForced,
            usableUntil: type.isTicket ? expiresAt + overlap : expiresAt
        )
        history.append(credential)
        seriesByValue[credential.value] = series

        if history.count > Self.maxRememberedPerSeries {
            let oldest = history.removeFirst()
            seriesByValue[oldest.value] = nil
        }
        issued[series] = history
        return credential
    }

    /// Revokes and returns the app's newest token of each given type.
    @discardableResult
    mutating func revoke(_ types: [TokenType], of app: SimulatedApp) -> [String] {
        var revoked: [String] = []
        for type in types {
            let series = Series(app, type)
            guard var history = issued[series] else { continue }

            let newest = history.count - 1
            history[newest].isRevoked = true
            issued[series] = history
            revoked.append(history[newest].value)
        }
        return revoked
    }
}

extension SplitMix64 {
    mutating func base64URL(count: Int) -> String {
        let bytes = (0..<count).map { _ in UInt8(truncatingIfNeeded: next()) }
        return String(bytes.base64URL.prefix(count))
    }

    mutating func hexDigits(count: Int) -> String {
        var digits = ""
        while digits.utf8.count < count {
            digits += String(next(), radix: 16)
        }
        return String(decoding: digits.utf8.prefix(count), as: UTF8.self)
    }
}
