/// Picks the step that is due first from those that a keeper considers.
struct Plan {
    enum Step {
        /// Repeat a `store` or `finish` that got no reply.
        case close(StoreCommand)
        /// Write what we know to the record.
        case put
        case fetch(FetchCause)
        case probe
        /// Ask the last leader for the credential.
        case ask(Member)
        /// Ask a peer what it has.
        case lookUp(Member)
    }

    private(set) var step: Step?
    /// When `step` is due, which may be in the past; `.never` if there is no step.
    private(set) var time = Instant.never
    private let now: Instant

    init(now: Instant) { self.now = now }

    /// Among steps that are due already, the one considered first wins, however long the others are overdue.
    mutating func consider(_ candidate: Step, at candidateTime: Instant) {
        guard max(candidateTime, now) < max(time, now) else { return }
        step = candidate
        time = candidateTime
    }
}
