/// Something that happened to a node.
///
/// The shell answers every `send`, `call`, `probe` and `forward` action with exactly one event, in any order.
package indirect enum Event: Sendable {
    /// The node has started, or `Node.nextWakeUp` has come.
    case woke
    /// The store published that something has changed. Hints only save time, and may be lost.
    case hinted
    case replied(to: StoreCommand, Result<StoreReply, StoreError>)
    case called(AppID, CallOutcome)
    case probed(AppID, ProbeOutcome)
    /// The leader's answer; nil if none came, or it was not authentic.
    case forwarded(Forward, RefreshAnswer?)
    /// A caller wants another token, and gets exactly one `answer` within `Schedule.longestWait`.
    case asked(WaiterID, RefreshRequest, isForwarded: Bool)
    /// The configuration was read again.
    case configured([App])
    /// The shell has compared this node's `Inventory` with those of its peers.
    case compared(Comparison)
    /// An operator wants another node to lead.
    case stepDown
    /// The process is shutting down; see `Node.hasLeft`.
    case leave
}

/// Something for the shell to do, in the order given.
package indirect enum Action: Sendable {
    /// Send a command to the store, once, and give up after `Schedule.commandTimeout`.
    case send(StoreCommand)
    /// Ask WeChat for a credential, once. Nothing may be sent after the deadline (rule 1).
    case call(AppID, CallKind, deadline: Instant)
    /// Ask WeChat whether a token works.
    case probe(AppID, Token, deadline: Instant)
    /// Pass a request on to the leader, and give up after `Forward.timeout`.
    case forward(Forward)
    case answer(WaiterID, RefreshAnswer)
    /// Replace one element of `Snapshot.apps`.
    case publish(index: Int, AppState)
    /// Replace all of `Snapshot.apps`.
    case publishAll([AppState])
    case note(Notice)
}

/// Numbers the callers who wait for an answer.
package typealias WaiterID = UInt64

/// A request for another token; it contains no token, so it is safe to forward.
package struct RefreshRequest: Hashable, Codable, Sendable {
    /// Who is asking.
    package enum Reason: Hashable, Codable, Sendable {
        /// A caller says that WeChat refused this token.
        case report(Fingerprint)
        /// An operator wants a new token even if the current one works.
        case order
        /// A node that cannot get the credential from the store wants the newest one from the node that led last.
        case renewal
        /// A node that can get it neither from the store nor from WeChat wants whatever a peer has.
        case lookup

        var isBetweenNodes: Bool { self == .renewal || self == .lookup }
        var isReport: Bool {
            guard case .report = self else { return false }
            return true
        }
    }

    /// The app; between nodes, it may also be a ticket.
    package var app: AppID
    /// Who is asking.
    package var reason: Reason
    /// The request's id in the audit log.
    package var trace: String?
    /// What the forwarding node serves, unless that is a classic token.
    ///
    /// Provisional credentials have no versions to compare. So a node that knows this one neither as its own nor as an
    /// earlier one asks WeChat before it answers, and its answer is never older than what the sender has.
    var held: Fingerprint?

    /// Describes a request.
    package init(app: AppID, reason: Reason, trace: String? = nil) {
        (self.app, self.reason, self.trace) = (app, reason, trace)
    }
}

/// A request on its way to another node.
package struct Forward: Hashable, Sendable {
    /// What is asked.
    package var request: RefreshRequest
    /// Who is asked: the node that led last or, for a lookup, any peer.
    package var node: Member
    var sentAt: Instant

    /// How long to wait for the answer.
    package var timeout: Duration { request.reason.isBetweenNodes ? Schedule.answerWait : Schedule.longestWait }
}

/// The answer to a `RefreshRequest`, for a caller or for the node that forwarded it.
package enum RefreshAnswer: Hashable, Codable, Sendable {
    /// The token to use, with its times on a clock that reads `time`. It has already been published.
    case token(Credential, time: Instant, refreshed: Bool, stillValid: Bool)
    /// The token was replaced too recently, or too often today.
    case tooSoon(retryAfter: Duration)
    /// WeChat refused to issue a token.
    case refused(FetchFailure, retryAfter: Duration)
    /// WeChat could not be asked.
    case unreachable(FetchFailure, retryAfter: Duration)
    /// No node led in time or, for a forwarded request, this one does not lead.
    case noLeader
    /// The leader could not be reached, or did not finish in time.
    case timedOut
    case tooManyWaiting
    /// This node, or the leader, does not keep the app.
    case unknownApp

    /// Whether asking again, or asking another leader, would not help.
    var isFinal: Bool { self != .noLeader && self != .timedOut }

    /// Whether the node that answers is unable to fetch, so that another node may do better.
    ///
    /// A refusal is not such a case: it is WeChat's answer, and others would only use up its quota.
    var showsInability: Bool {
        if case .unreachable(let failure, _) = self { return failure.contact == .failed }
        return self == .unknownApp
    }
}

/// Something worth a line in the log, the history or the metrics.
package enum Notice: Hashable, Sendable {
    /// How the previous term ended.
    package enum TermEnd: String, Codable, Sendable, CaseIterable { case expired, released, unknown }
    /// Why a leader gives up the lease.
    package enum Resignation: String, Codable, Sendable { case leaving, ordered, cannotReachWeChat, secretRefused }

    case tookLease(Epoch, from: NodeName?, TermEnd)
    case resigned(Epoch, Resignation)
    case lostLease(Epoch)
    case follows(Member, Epoch)
    /// The store stopped answering, or refuses for a new reason.
    case storeFailed(StoreError)
    case storeRecovered
    /// The store was restarted, failed over or emptied.
    case storeReplaced

    /// WeChat returned a different credential than before.
    case fetched(AppID, Credential, took: Duration)
    /// `failures` counts the failed calls in a row; the next call comes no sooner than `retryAfter`.
    case fetchFailed(AppID, Cause, FetchFailure, mayHaveRotated: Bool, failures: Int, retryAfter: Duration)
    /// A token ended although no node of this cluster replaced it.
    case diedEarly(AppID, errcode: Int?)
    /// A token that was in doubt turned out to be dead.
    case foundDead(AppID)
    /// Our call was no longer the open one when its token arrived (rule 5).
    case storedLate(AppID)
    /// The store had lost a credential, and this node wrote it back.
    case restored(AppID)
}
