import TestSupport
import Testing
import Threads

@Suite(.throttled, .timeLimit(.minutes(1))) struct BatcherTests {
    @Test func `items that arrive during a batch are processed together, up to the limit`() async {
        let started = AsyncStream<[Int]>.makeStream()
        let gate = AsyncStream<Void>.makeStream()
        let batcher = Batcher<Int, Int>(maxBatchSize: 2) { batch in
            started.continuation.yield(batch)
            for await _ in gate.stream {}
            return batch
        }
        var batches = started.stream.makeAsyncIterator()

        batcher.submit(1) { _ in }
        #expect(await batches.next() == [1])
        for item in 2...4 {
            batcher.submit(item) { _ in }
        }
        gate.continuation.finish()

        #expect(await batches.next() == [2, 3])
        #expect(await batches.next() == [4])
    }
}
