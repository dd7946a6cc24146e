import Foundation
import KeeperCore
import TestSupport
import Testing

@testable import KeeperStore

extension StoreTests {
    @Suite struct File {
        private let log = LogBook()

        private func open(_ path: String) throws -> FileStore {
            try FileStore(folder: path, logger: log.logger)
        }

        private func withFile(_ body: (FileStore, String) async throws -> Void) async throws {
            try await Sandbox.with { folder in try await body(open(folder.path + "/node"), folder.path + "/node") }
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
                for file in [path + "/state", path + "/secret"] {
                    let mode = try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? NSNumber
                    #expect(mode?.intValue == 0o600)
                }
                #expect(try !String(contentsOfFile: path + "/state", encoding: .isoLatin1).contains("plain-token"))
            }
        }

        @Test func secondStoreIsLockedOutUntilTheFirstCloses() async throws {
            try await withFile { store, path in
                try await store.put()
                #expect(throws: StoreError.rejected(.file(.locked, path: path))) { try open(path) }
                await store.close()
                _ = try open(path)
                await #expect(throws: StoreError.closed) { try await store.put() }
            }
        }

        @Test func damagedFileCountsAsEmpty() async throws {
            try await withFile { store, path in
                try await store.put()
                await store.close()
                try Data(contentsOf: URL(fileURLWithPath: path + "/state")).dropLast().write(
                    to: URL(fileURLWithPath: path + "/state")
                )
                #expect(try await open(path).put(credential(1))?.version == 1)
                #expect(log.lines.count == 1)
            }
        }

        @Test func unreadableFileIsAnError() async throws {
            try await withFile { _, path in
                try FileManager.default.createDirectory(atPath: path + "2/state", withIntermediateDirectories: true)
                #expect(throws: StoreError.file(path + "2/state", code: 0)) { try open(path + "2") }
            }
        }

        @Test func failedWriteIsRefusedAndChangesNothing() async throws {
            try await withFile { store, path in
                try FileManager.default.createDirectory(atPath: path + "/state.new", withIntermediateDirectories: false)
                await #expect(throws: StoreError.file(path + "/state.new", code: 0)) { try await store.put() }
                #expect(try await store.tick().records[0] == nil)
                try FileManager.default.removeItem(atPath: path + "/state.new")
                #expect(try await store.put(credential(1))?.version == 1)
            }
        }
    }
}
