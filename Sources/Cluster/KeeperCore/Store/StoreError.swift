/// Why a command to the store has no answer.
package enum StoreError: Error, Hashable, Codable, Sendable {
    /// There is no connection.
    case unreachable(ConnectionFailure)
    /// No answer came in time; the command may have run, or may still run.
    case timedOut
    /// The store answered with an error.
    case rejected(StoreRefusal)

    /// The store's answer; nil unless it rejected the command.
    package var refusal: StoreRefusal? {
        guard case .rejected(let refusal) = self else { return nil }
        return refusal
    }
}

extension StoreError {
    /// The store has been closed for good.
    package static let closed = StoreError.unreachable(.closed)
}
