/// The faults that are waiting for a matching call.
struct ArmedFaults: Sendable {
    struct Entry {
        let id: Int
        var fault: SimulatedFault
    }

    /// Oldest first.
    var entries: [Entry] = []
    private var lastID = 0

    /// Arms a fault, and returns the id that the control API uses to clear it.
    @discardableResult
    mutating func arm(_ fault: SimulatedFault) -> Int {
        lastID += 1
        entries.append(Entry(id: lastID, fault: fault))
        return lastID
    }

    /// Returns the oldest fault that matches a call, and disarms it if it has no uses left.
    mutating func takeMatch(app: String?, endpoint: SimulatedEndpoint, node: String?) -> SimulatedFault? {
        let index = entries.firstIndex { $0.fault.matches(app: app, endpoint: endpoint, node: node) }
        guard let index else { return nil }

        entries[index].fault.remaining? -= 1
        let fault = entries[index].fault
        if fault.remaining == 0 {
            entries.remove(at: index)
        }
        return fault
    }
}
