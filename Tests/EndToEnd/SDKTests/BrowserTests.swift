import TestSupport
import Testing

/// Runs the pytest suite in `Programs/console`, whose output names each test that fails.
@Suite(.throttled, .needsSDKs) struct BrowserTests {
    @Test func `the console works in Chromium`() async throws {
        try await Sandbox.with { sandbox in
            // A test may take a minute to fail, so stop in time to print the report.
            let pytest = try await ProcessResult(
                running: SDKPaths.python,
                ["-m", "pytest", "--maxfail=3", SDKPaths.programs + "/console"],
                environment: [
                    "WXKEEPER_PROGRAM": try Program.find("wxkeeper"),
                    "WXKEEPER_LAB": try Program.find("wxkeeper-lab"),
                    "HOME": sandbox.path,
                    "PYTEST_DEBUG_TEMPROOT": sandbox.path,
                ],
                within: .seconds(1200)
            )
            try pytest.checked()
        }
    }
}
