package import KeeperCore

/// One call in the simulator's log.
package struct SimulatedCall: Sendable {
    /// What the call did.
    package enum Result: String, Sendable {
        /// It created a token.
        case issued
        /// It returned the token that the app had already.
        case repeated
        /// It was an ordinary API call or a login, and succeeded.
        case accepted
        /// It got an errcode.
        case refused
        case ticketIssued = "ticket-issued"
        case ticketRepeated = "ticket-repeated"
    }

    /// What became of the response.
    package enum Ending: String, Sendable {
        case answered
        /// A fault closed the connection in the middle of the body.
        case cut
        /// A fault reset the connection.
        case reset
        /// The caller left first.
        case abandoned
    }

    /// Two rotating calls for one app, of which the second began while the first was open.
    package struct Overlap: Sendable {
        package let first: SimulatedCall
        package let second: SimulatedCall
    }

    /// The position in the log, counted from 1.
    package let sequence: Int
    package let endpoint: SimulatedEndpoint
    /// The app that the call names, or whose token it carries.
    package let app: String?
    /// The caller's IP address.
    package let address: String
    /// The `X-Wxkeeper-Node` header.
    package let node: String?
    /// Whether the call asked for `force_refresh`.
    package let isForced: Bool
    package let fault: SimulatedFault?
    /// When the whole request had arrived.
    package let start: Instant
    /// When the call had taken effect and the caller had stopped waiting, or nil until both have happened.
    package var end: Instant?
    /// Nil as long as the call has not taken effect.
    package var result: Result?
    /// The errcode of a refused call.
    package var errcode: Int?
    /// Nil while the caller waits.
    package var ending: Ending?
    /// The token or ticket that the call returned, or else the token that it carried.
    package var credential: String?
    /// Whether the call replaced a live token in the first third of its life.
    ///
    /// The caller may have had a reason that WeChat cannot see, such as a lost response or a forced refresh.
    package var isNeedless = false

    /// Whether the call replaced a token or, for all its caller knows, might have.
    package var isRotating: Bool {
        let asksForNewToken = endpoint == .token || isForced
        let mayHaveIssued = result == nil || result == .issued
        return asksForNewToken && mayHaveIssued
    }

    /// Whether the call's fault, if it has one, lets WeChat carry it out.
    var takesEffect: Bool { fault?.takesEffect ?? true }

    /// The end for comparisons, in which an open call outlasts every other.
    fileprivate var endOrNever: Instant { end ?? .never }
}

extension Sequence<SimulatedCall> {
    /// The overlaps among these calls, which must be in the order of their arrival.
    ///
    /// A call that began while several others were open is paired with the one that ended last.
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
