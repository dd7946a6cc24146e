import Foundation
import KeeperCore
import KeeperTestKit
import LocalCluster
import Testing

@testable import RedisStore

extension StoreTests {
    @Suite struct File {
        private let log = LogBook()

        private func open(_ path: String) throws -> FileStore {
            try FileStore(path: path, secret: secret, logger: log.logger)
        }

        private func withFile(_ body: (FileStore, String) async throws -> Void) async throws {
            try await Folder.with { folder in try await body(open(folder.path + "/state"), folder.path + "/state") }
        }

        @Test func recordsAndHistoryAreOnDiskByTheReplyButTheLeaseIsNot() async throws {
            try await withFile { store, path in
                try await store.put()
                await store.append([1], to: .terms, before: .soon)
                let begun = try await store.begin(after: store.tick())
                try FileManager.default.copyItem(atPath: path, toPath: path + "-at-crash")
                let restarted = try open(path + "-at-crash")
                let seen = try await restarted.tick(bob)
                #expect(seen.records == begun.records && seen.holder == bob && seen.server != begun.server)
                #expect(await restarted.history(.terms, limit: 9, before: .soon) == [[1]])
            }
        }

        @Test func fileIsPrivateAndSealed() async throws {
            try await withFile { store, path in
                try await store.put()
                let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? NSNumber
                #expect(mode?.intValue == 0o600)
                #expect(try !String(contentsOfFile: path, encoding: .isoLatin1).contains("plain-token"))
            }
        }

        @Test func secondStoreIsLockedOutUntilTheFirstCloses() async throws {
            try await withFile { store, path in
                try await store.put()
                #expect(throws: refused("LOCKED")) { try open(path) }
                await store.close()
                _ = try open(path)
                await #expect(throws: StoreError.closed) { try await store.put() }
            }
        }

        @Test func damagedFileCountsAsEmpty() async throws {
            try await withFile { store, path in
                try await store.put()
                await store.close()
                try Data(contentsOf: URL(fileURLWithPath: path)).dropLast().write(to: URL(fileURLWithPath: path))
                #expect(try await open(path).put(credential(1))?.version == 1)
                #expect(log.lines.count == 1)
            }
        }

        @Test func unreadableFileIsAnError() async throws {
            try await withFile { _, path in
                try FileManager.default.createDirectory(atPath: path + "2", withIntermediateDirectories: false)
                #expect(throws: refused("STATEFILE")) { try open(path + "2") }
            }
        }

        @Test func failedWriteIsRefusedAndChangesNothing() async throws {
            try await withFile { store, path in
                try FileManager.default.createDirectory(atPath: path + ".new", withIntermediateDirectories: false)
                await #expect(throws: refused("STATEFILE")) { try await store.put() }
                #expect(try await store.tick().records[0] == nil)
                try FileManager.default.removeItem(atPath: path + ".new")
                #expect(try await store.put(credential(1))?.version == 1)
            }
        }

        @Test(.enabled(if: FileManager.default.fileExists(atPath: "/dev/full"))) func fullDiskIsNamed() {
            let error = #expect(throws: (any Error).self) {
                try FileHandle(forWritingAtPath: "/dev/full")?.write(contentsOf: Data([0]))
            }
            #expect(error.map(StateFile.refusal) == refused("DISKFULL"))
        }
    }
}
