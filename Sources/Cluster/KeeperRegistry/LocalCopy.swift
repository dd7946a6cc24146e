import KeeperConfiguration
import KeeperCore
import KeeperStore

/// Keeps a node's `RegistryFile` up to date, and retries after a disk error.
struct LocalCopy: Sendable {
    /// What it takes to bring the file up to date.
    private enum Backlog {
        case append([RegistryEntry])
        /// Appending is not enough, for example because the file may hold a change that was never made.
        case rewrite
    }

    private struct Failure {
        let error: StoreError
        let retryAt = ContinuousClock.now + LocalCopy.retryPause
    }

    /// The delay before retrying after a disk error.
    static let retryPause = Duration.seconds(5)

    private let file: RegistryFile
    private var backlog: Backlog
    private var exists: Bool
    private var isClosed = false
    private var failure: Failure?

    /// Takes over a file from which `contents` were just read.
    init(_ file: RegistryFile, contents: RegistryFile.Contents) {
        self.file = file
        backlog = contents.needsSaving || contents.isOpen ? .rewrite : .append([])
        exists = !contents.isMissing
    }

    /// Why the last attempt to write failed, or nil if it succeeded.
    var error: StoreError? { failure?.error }

    var isUpToDate: Bool {
        guard case .append(let unsaved) = backlog else { return false }
        return unsaved.isEmpty
    }

    /// Has these entries written with the next save.
    mutating func expect(_ entries: [RegistryEntry]) {
        guard case .append(let unsaved) = backlog else { return }
        backlog = .append(unsaved + entries)
    }

    /// Has the next save replace the file, which drops the entries that the registry has deleted.
    mutating func expectRewrite() {
        backlog = .rewrite
    }

    /// Writes the expected entries, which `registry` must include, and returns once they are on disk.
    ///
    /// After a failure they may be there or not, so the next save replaces the file.
    mutating func save(_ registry: Registry) async throws(StoreError) {
        do {
            if case .append(let unsaved) = backlog, !unsaved.isEmpty, !isClosed {
                try await file.append(unsaved.map(\.json)) { registry.records }
            } else {
                try await file.write(registry.records)
            }
        } catch {
            backlog = .rewrite
            failure = Failure(error: error)
            throw error
        }
        backlog = .append([])
        failure = nil
        exists = true
    }

    /// Saves any unsaved entries, or else checks that the disk is writable.
    mutating func check(_ registry: Registry) async throws(StoreError) {
        if needsSaving(registry) { return try await save(registry) }
        do {
            try await file.checkWritable()
            failure = nil
        } catch {
            failure = Failure(error: error)
            throw error
        }
    }

    /// Saves any unsaved entries, but after a failure, tries the disk only once in `retryPause`.
    mutating func saveIfDue(_ registry: Registry, at now: ContinuousClock.Instant) async {
        let isDue = failure.map { now >= $0.retryAt } ?? needsSaving(registry)
        guard isDue else { return }
        try? await check(registry)
    }

    /// Drops the superseded entries from the file, or writes it again if it was lost, and stops appending to it.
    mutating func close(with registry: Registry) async throws(StoreError) {
        isClosed = true
        if needsSaving(registry) {
            try await save(registry)
        } else if exists {
            try await file.close(with: registry.records)
        }
    }

    /// Whether the file has to be written.
    ///
    /// At the next start, having a copy tells a cluster node that it has synchronized before. So it must not save one
    /// earlier, and if it has an admin, it must then save one even if the registry is empty.
    private func needsSaving(_ registry: Registry) -> Bool {
        guard registry.hasSynchronized else { return false }
        let configuration = registry.file.configuration
        let needsFirstCopy = !exists && configuration.cluster != nil && configuration.hasAdmin
        return !isUpToDate || needsFirstCopy
    }
}

extension Registry {
    fileprivate var records: [[UInt8]] { allEntries.map(\.json) }
}
