import Dispatch
import KeeperCore
import KeeperStore
import Synchronization
import TestSupport
import Testing

@Suite(.throttled) struct DiskQueueTests {
    @Test func `no write overtakes one that has timed out`() async throws {
        try await Sandbox.with { sandbox in
            let queue = DiskQueue(folder: sandbox.path)
            let disk = DispatchSemaphore(value: 0)
            let writes = Mutex<[String]>([])

            await #expect(throws: StoreError.timedOut) {
                try await queue.run {
                    disk.wait()
                    writes.withLock { $0.append("late") }
                }
            }
            await #expect(throws: StoreError.timedOut) {
                try await queue.run { writes.withLock { $0.append("rejected") } }
            }
            disk.signal()
            try await eventually("the queue takes another write") {
                (try? await queue.run { writes.withLock { $0.append("next") } }) != nil
            }

            #expect(writes.withLock { $0.prefix(2) } == ["late", "next"])
        }
    }
}
