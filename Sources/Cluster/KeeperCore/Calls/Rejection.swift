/// An errcode from WeChat and what it means for the next attempt.
package struct Rejection: Hashable, Sendable {
    /// When to retry.
    ///
    /// `ErrorTable` maps each errcode to a reaction, and `Schedule.pause` defines the delays.
    package enum Reaction: Hashable, Sendable {
        case backOff
        case nextMinute
        /// The error needs a manual fix, so keep retrying at a slow rate.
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
