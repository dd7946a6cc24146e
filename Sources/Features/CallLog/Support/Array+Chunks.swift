extension Array {
    /// The elements, split into chunks that each fit in one store command.
    var chunks: [[Element]] {
        stride(from: 0, to: count, by: TrafficLimits.maxItems).map { start in
            Array(self[start...].prefix(TrafficLimits.maxItems))
        }
    }
}
