/// An errcode from WeChat and what it means for the next attempt.
package struct Refusal: Hashable, Sendable {
    /// When to try again; `ErrorTable` maps each errcode to one of these, and `Schedule.pause` has the figures.
    package enum Reaction: Hashable, Sendable {
        case backOff
        case nextMinute
        /// Somebody has to act, and may do so at any time.
        case slowly
        case pause(for: Duration)
        /// The configuration is wrong.
        case stop
    }

    package var failure: FetchFailure
    package var reaction: Reaction

    package init(failure: FetchFailure, reaction: Reaction) {
        self.failure = failure
        self.reaction = reaction
    }
}
