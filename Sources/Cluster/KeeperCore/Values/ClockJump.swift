/// A sudden change in the time of day, relative to the node's monotonic clock.
struct ClockJump {
    enum Clock {
        case machine, store
    }

    let clock: Clock
    /// Negative if the clock went back.
    let amount: Duration
}
