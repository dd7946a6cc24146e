package import KeeperCore

/// One call in the simulator's log.
package struct SimulatedCall: Sendable {
    /// What the call did.
    package enum Result: String, Sendable {
        /// Issued a new token.
        case issued
        /// Returned the app's existing token.
        case repeated
        /// Completed an ordinary API call or a login.
        case accepted
        /// Failed with an errcode or an HTTP error.
        case rejected
        case ticketIssued = "ticket-issued"
        case ticketRepeated = "ticket-repeated"
    }

    /// How the response ended.
    package enum Ending: String, Sendable {
        case answered
        /// A fault closed the connection in the middle of the body.
        case cut
        /// A fault reset the connection.
        case reset
        /// The caller disconnected first.
        case abandoned
    }

    /// Two rotating calls for the same app, where the second started while the first was in flight.
    package struct Overlap: Sendable {
        package let first: SimulatedCall
        package let second: SimulatedCall
    }

    /// The 1-based position in the log.
    package let sequence: Int
    package let endpoint: SimulatedEndpoint
    /// The app identified by the call's appid or token.
    package let app: String?
    /// The caller's IP address.
    package let address: String
    /// The `X-Wxkeeper-Node` header.
    package let node: String?
    /// Whether the call asked for `force_refresh`.
    package let isForced: Bool
    package let fault: SimulatedFault?
    /// When the last byte of the request arrived.
    package let start: Instant
    /// When the call ended, or nil while it is in flight.
    ///
    /// A call ends once it has taken effect and the caller has stopped waiting.
    package var end: Instant?
    /// Nil until the call has taken effect.
    package var result: Result?
    /// The errcode of a rejected call.
    package var errcode: Int?
    /// Nil while the caller is waiting.
    package var ending: Ending?
    /// The token or ticket that the call returned, or else the token that it carried.
    package var credential: String?
    /// Whether the call replaced a valid token in the first third of its lifetime.
    ///
    /// The caller may have had a reason that WeChat cannot see, such as a lost response or a forced refresh.
    package var isUnnecessary = false

    /// Whether the call replaced a token, or might have as far as its caller knows.
    package var isRotating: Bool {
        let asksForNewToken = endpoint == .token || isForced
        let mayHaveIssued = result == nil || result == .issued
        return asksForNewToken && mayHaveIssued
    }

    /// Whether WeChat executes the call.
    ///
    /// Some faults prevent this.
    var takesEffect: Bool { fault?.takesEffect ?? true }

    /// The end time, or `.never` while the call is in flight.
    fileprivate var endOrNever: Instant { end ?? .never }
}

extension Sequence<SimulatedCall> {
    /// The overlaps among these calls, which must be in order of arrival.
    ///
    /// A call that started while several others were in flight is paired with the one that ended last.
    package var overlaps: [SimulatedCall.Overlap] {
        var overlaps: [SimulatedCall.Overlap] = []
        var lastToEndByApp: [String?: SimulatedCall] = [:]

        for call in self where call.isRotating {
            guard let earlier = lastToEndByApp[call.app] else {
                lastToEndByApp[call.app] = call
                continue
            }
            if call.start < earlier.endOrNever {
                overlaps.append(SimulatedCall.Overlap(first: earlier, second: call))
            }
            if call.endOrNever >= earlier.endOrNever {
                lastToEndByApp[call.app] = call
            }
        }
        return overlaps
    }
}
