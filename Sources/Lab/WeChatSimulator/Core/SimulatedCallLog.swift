import KeeperCore

/// The most recent calls, in order of arrival.
struct SimulatedCallLog: Sendable {
    /// The log keeps at least this many calls.
    private static let minCalls = 100_000
    /// Old calls are dropped in batches, because removing from the front moves the whole array.
    private static let dropBatch = 20_000

    private(set) var calls: [SimulatedCall] = []

    var lastSequence: Int { calls.last?.sequence ?? 0 }

    mutating func append(_ call: SimulatedCall) {
        if calls.count == Self.minCalls + Self.dropBatch {
            calls.removeFirst(Self.dropBatch)
        }
        calls.append(call)
    }

    /// Records the effect of a call after it has been processed.
    mutating func recordEffect(of call: SimulatedCall, at now: Instant) {
        guard let index = indexOfOpenCall(call.sequence) else { return }

        // Preserve the logged ending, in case the caller has disconnected in the meantime.
        let ending = calls[index].ending
        calls[index] = call
        calls[index].ending = ending
        closeIfDone(index, at: now)
    }

    /// Records that the caller has stopped waiting.
    ///
    /// Does nothing if an ending was already recorded.
    mutating func recordEnding(_ ending: SimulatedCall.Ending, of sequence: Int, at now: Instant) {
        guard let index = indexOfOpenCall(sequence) else { return }

        if calls[index].ending == nil {
            calls[index].ending = ending
        }
        closeIfDone(index, at: now)
    }

    private func indexOfOpenCall(_ sequence: Int) -> Int? {
        let laterCalls = lastSequence - sequence
        let index = calls.count - 1 - laterCalls
        guard calls.indices.contains(index) else { return nil }
        return calls[index].end == nil ? index : nil
    }

    /// WeChat keeps processing after a caller disconnects, so a call stays open until it has taken effect.
    private mutating func closeIfDone(_ index: Int, at now: Instant) {
        let call = calls[index]
        let isEffectPending = call.takesEffect && call.result == nil
        if call.ending != nil, !isEffectPending {
            calls[index].end = now
        }
    }
}
