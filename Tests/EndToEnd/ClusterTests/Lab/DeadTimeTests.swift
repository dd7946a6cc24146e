import Drills
import Testing

@testable import ClusterLab

/// Tests how long a drill says that a dead token was served.
@Suite struct DeadTimeTests {
    @Test func `a slow read does not count while other reads show that the token is valid`() {
        let recording = Recording(reads: [read(from: 5, to: 6, isDead: false), read(from: 0, to: 7, isDead: true)])

        #expect(recording.deadTime == .seconds(1))
    }

    @Test func `the time runs from the first dead read to the last`() {
        let recording = Recording(reads: [
            read(from: 0, to: 1, isDead: false),
            read(from: 2, to: 3, isDead: true),
            read(from: 8, to: 9, isDead: true),
        ])

        #expect(recording.deadTime == .seconds(7))
    }

    private func read(from start: Int, to end: Int, isDead: Bool) -> TokenRead {
        let outcome = TokenRead.Outcome.token(hash: 1, node: "a")
        return TokenRead(app: "wx1", start: .seconds(start), end: .seconds(end), outcome: outcome, isDead: isDead)
    }
}
