import TestSupport
import Testing

@Suite(.exclusive, .enabled(if: isCostRun)) struct StartupSpeedTests {
    @Test func `the first token takes less than three seconds`() async throws {
        try await Machine.with { machine in
            try machine.configure()
            let start = ContinuousClock.now

            try await machine.serve()
            try await machine.run("wxkeeper token").checked()

            #expect(.now - start < .seconds(3))
        }
    }
}
