/// Polls until `condition` is true.
///
/// On timeout, throws a ``LabError`` that includes `expectation`. The default timeout is generous, to avoid spurious
/// failures on a busy machine.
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
