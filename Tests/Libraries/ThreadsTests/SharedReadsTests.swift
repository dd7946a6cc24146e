import TestSupport
import Testing
import Threads

@Suite(.throttled, .timeLimit(.minutes(1))) struct SharedReadsTests {
    @Test func `a fresh result is shared per key, unless the caller forces a new read`() async {
        let reads = SharedReads<String, Int>(lifetime: .seconds(3600))
        _ = await reads.value(for: "a") { 1 }

        #expect(await reads.value(for: "a") { 2 } == 1)
        #expect(await reads.value(for: "b") { 3 } == 3)
        #expect(await reads.value(for: "a", forceRefresh: true) { 4 } == 4)
    }

    @Test func `a stale result is read again`() async {
        let reads = SharedReads<String, Int>(lifetime: .zero)
        _ = await reads.value(for: "a") { 1 }

        #expect(await reads.value(for: "a") { 2 } == 2)
    }
}
