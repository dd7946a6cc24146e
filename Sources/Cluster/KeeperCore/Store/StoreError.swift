/// Why a store command failed.
package enum StoreError: Error, Hashable, Codable, Sendable {
    /// There is no connection.
    case unreachable(ConnectionFailure)
    /// No reply arrived in time.
    ///
    /// The command may have run, or may still run.
    case timedOut
    /// The store replied with an error.
    case rejected(StoreRejection)

    /// The store's error, or nil if it did not reject the command.
    package var rejection: StoreRejection? {
        guard case .rejected(let rejection) = self else { return nil }
        return rejection
    }
}

extension StoreError {
    /// The store has been closed permanently.
    package static let closed = StoreError.unreachable(.closed)
}
