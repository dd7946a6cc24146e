import Foundation
import KeeperCore
import Storage
import TestSupport
import Testing

@testable import KeeperStore
@testable import StoreFixtures

extension StoreTests {
    @Suite struct File {
        private let log = LogRecorder()
        private var files: FileManager { .default }

        @Test func `records and history survive a crash, but the lease does not`() async throws {
            try await withFileStore { store, folder in
                try await store.put()
                await store.append([1], to: .terms, before: .soon)
                let begun = try await store.begin(after: store.tick())

                let folderAtCrash = folder + "-at-crash"
                try files.copyItem(atPath: folder, toPath: folderAtCrash)
                let restarted = try open(folderAtCrash)
                let seen = try await restarted.tick(bob)

                #expect(seen.records == begun.records)
                #expect(seen.holder == bob)
                #expect(seen.server != begun.server)
                #expect(await restarted.history(.terms, limit: 9, before: .soon) == [[1]])
            }
        }

        @Test func `a write adds only its own record to the file`() async throws {
            try await withFileStore { store, folder in
                try await store.put()
                try await store.put(credential(version: 8), over: 7)
                try await store.put(credential(version: 9), over: 8)

                let bytes = try Data(contentsOf: URL(filePath: folder + "/state"))
                let changes = try #require(Journal.parse(Array(bytes))).changes
                #expect(changes.count == 2)
                #expect(changes.first?.count == changes.last?.count)
            }
        }

        @Test func `history that could not be written is saved with the next write`() async throws {
            try await withFileStore { store, folder in
                try files.createDirectory(atPath: folder + "/state.new", withIntermediateDirectories: false)
                await store.append([1], to: .terms, before: .soon)
                await #expect(throws: StoreError.self) { try await store.put() }
                try files.removeItem(atPath: folder + "/state.new")
                await store.append([2], to: .terms, before: .soon)
                try await store.put()

                try files.copyItem(atPath: folder, toPath: folder + "-at-crash")
                #expect(try await open(folder + "-at-crash").history(.terms, limit: 9, before: .soon) == [[2], [1]])
            }
        }

        @Test func `the state file is private and encrypted`() async throws {
            try await withFileStore { store, folder in
                try await store.put()

                for name in ["state", "secret"] {
                    let mode = try files.attributesOfItem(atPath: "\(folder)/\(name)")[.posixPermissions] as? NSNumber
                    #expect(mode?.intValue == 0o600)
                }
                let state = try String(contentsOfFile: folder + "/state", encoding: .isoLatin1)
                #expect(!state.contains("plain-token"))
            }
        }

        @Test func `a second store is locked out until the first closes`() async throws {
            try await withFileStore { store, folder in
                try await store.put()
                #expect(throws: StoreError.rejected(.file(.locked, path: folder))) { try open(folder) }

                await store.close()

                _ = try open(folder)
                await #expect(throws: StoreError.unreachable(.closed)) { try await store.put() }
            }
        }

        @Test func `a corrupt file is treated as empty`() async throws {
            try await withFileStore { store, folder in
                try await store.put()
                await store.close()
                let stateFile = URL(fileURLWithPath: folder + "/state")
                try Data(contentsOf: stateFile).dropLast().write(to: stateFile)

                let record = try await open(folder).put(credential(version: 1))

                #expect(record?.version == 1)
                #expect(log.lines.count == 1)
            }
        }

        @Test func `an unreadable file is an error`() async throws {
            try await Sandbox.with { sandbox in
                let path = sandbox.path + "/state"
                try files.createDirectory(atPath: path, withIntermediateDirectories: false)

                let error = #expect(throws: StoreError.self) { _ = try open(sandbox.path) }
                guard case .file(.inaccessible, path, _)? = error?.rejection else { throw LabError("another error") }
            }
        }

        @Test func `a failed write throws and changes nothing`() async throws {
            try await withFileStore { store, folder in
                // A directory at the temporary file's path makes every write fail.
                let temporaryPath = folder + "/state.new"
                try files.createDirectory(atPath: temporaryPath, withIntermediateDirectories: false)

                let detail = Excerpt("File exists")
                await #expect(throws: StoreError.rejected(.file(.inaccessible, path: temporaryPath, detail: detail))) {
                    try await store.put()
                }
                #expect(try await store.tick().records[0] == nil)

                try files.removeItem(atPath: temporaryPath)
                #expect(try await store.put(credential(version: 1))?.version == 1)
            }
        }

        private func open(_ folder: String) throws -> FileStore {
            try FileStore(folder: folder, logger: log.logger)
        }

        private func withFileStore(_ body: (FileStore, _ folder: String) async throws -> Void) async throws {
            try await Sandbox.with { sandbox in
                let folder = sandbox.path + "/node"
                try await body(open(folder), folder)
            }
        }
    }
}
