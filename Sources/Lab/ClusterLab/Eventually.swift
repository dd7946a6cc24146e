/// Polls until `condition` holds, and throws a ``LabError`` that quotes `expectation` if it does not within `timeout`.
///
/// The default timeout is generous, so that it is reached only by a real failure and not on a busy machine.
package func eventually(
    _ expectation: @autoclosure () -> String,
    within timeout: Duration = .seconds(60),
    every interval: Duration = .milliseconds(20),
    _ condition: () async throws -> Bool
) async throws {
    let deadline = ContinuousClock.now + timeout
    while try await !condition() {
        guard .now < deadline else {
            throw LabError("timed out after \(timeout) waiting until \(expectation())")
        }
        try await Task.sleep(for: interval)
    }
}
