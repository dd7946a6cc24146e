/// Picks the earliest of a keeper's candidate steps.
struct Plan {
    enum Step {
        /// Retry a `store` or `finish` that got no reply.
        case close(StoreCommand)
        /// Write our credential and its status to the record.
        case put
        case fetch(FetchCause)
        case probe
        case askForQuota
        /// Ask the last leader for the credential.
        case ask(NodeStatus)
        /// Ask a peer for its current credential.
        case lookUp(NodeStatus)
    }

    private(set) var step: Step?
    /// When `step` is due, or `.never` if there is no step.
    ///
    /// The time may be in the past.
    private(set) var time = Instant.never
    private let now: Instant

    init(now: Instant) { self.now = now }

    /// Picks `candidate` if it is due before the current step.
    ///
    /// Among steps that are already due, the first one considered wins, however overdue the others are.
    mutating func consider(_ candidate: Step, at candidateTime: Instant) {
        guard max(candidateTime, now) < max(time, now) else { return }
        step = candidate
        time = candidateTime
    }
}
