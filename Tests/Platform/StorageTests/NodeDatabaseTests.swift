import Dispatch
import KeeperCore
import Storage
import TestSupport
import Testing

@Suite(.throttled) struct NodeDatabaseTests {
    @Test func `calls have their whole timeout again once the disk responds`() async throws {
        try await Sandbox.with { sandbox in
            let database = NodeDatabase(name: "test.sqlite", in: sandbox.path, migrations: [], minFreeBytes: 0)
            let disk = DispatchSemaphore(value: 0)
            await #expect(throws: StoreError.timedOut) { try await database.read { _ in disk.wait() } }

            disk.signal()
            try await eventually("the database responds") { (try? await database.read { _ in true }) == true }

            try await database.read { _ in _ = disk.wait(timeout: .now() + .milliseconds(500)) }
            await database.close()
        }
    }
}
