extension Array {
    /// The elements in pieces that each fit into one command to the store.
    var chunks: [[Element]] {
        stride(from: 0, to: count, by: TrafficLimits.maxItems).map { start in
            Array(self[start...].prefix(TrafficLimits.maxItems))
        }
    }
}
