import Basics
import Dispatch
import FoundationEssentials
import Glibc
import KeeperCore
import Storage
import Synchronization

/// The file behind `FileStore`: a `Journal` whose snapshot and changes are encrypted JSON lines.
///
/// Its directory also holds the `NodeSecrets`, and a lock that keeps other processes out.
final class StateFile: Sendable {
    struct Contents {
        var records: [CredentialID: Record] = [:]
        /// Each list has its newest entry first.
        var history: [HistoryList: [Data]] = [:]

        mutating func apply(_ entries: [Entry]) {
            for entry in entries {
                switch entry {
                case .record(let id, let record):
                    records[id] = record
                case .history(let lists):
                    history = lists
                case .event(let list, let event):
                    history[list] = [event] + history[list, default: []].prefix(list.capacity - 1)
                }
            }
        }
    }

    /// One line of the file.
    ///
    /// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
    enum Entry: Codable {
        case record(CredentialID, Record)
        case history([HistoryList: [Data]])
        /// An addition to the history. Snapshots never have one.
        case event(HistoryList, Data)
    }

    private struct EncodedRecord {
        let record: Record
        let json: [UInt8]
    }

    private static let name = "state"

    let folder: String
    let secrets: NodeSecrets

    private let journal: Journal
    private let keyring: Keyring
    /// The lock is a separate file, because a lock on the state file would be lost when that file is replaced.
    private let lockFile: OpenFile
    /// Writes run on this queue, because they block.
    private let queue = DispatchQueue(label: "state-file")
    /// Caches each record's JSON, because encoding thousands of records for a snapshot would hold up other writes.
    private let encodedRecords = Mutex<[CredentialID: EncodedRecord]>([:])

    /// Takes the lock, then reads or creates the secret.
    init(folder: String) throws(StoreError) {
        lockFile = try StateDirectory.lock(folder)
        self.folder = folder
        journal = Journal(Self.name, in: folder)
        secrets = try NodeSecrets(creatingIn: folder)
        keyring = secrets.keyring.derived(for: "state file")
    }

    func unlock() {
        lockFile.unlock()
    }

    // MARK: Reading

    /// Returns empty contents if the file is missing, and nil if it is corrupt.
    ///
    /// A read error is thrown instead of being treated as corruption, because the file may still be intact.
    func read() throws(StoreError) -> Contents? {
        guard let bytes = try Self.readEncrypted(in: folder) else { return Contents() }
        guard let file = Journal.parse([UInt8](bytes)) else { return nil }
        let lines = keyring.decryptLines(in: [file.snapshot] + file.changes, context: Self.name)
        guard let entries = try? lines?.map(decode) else { return nil }

        var contents = Contents()
        contents.apply(entries)
        return contents
    }

    /// Returns nil if the file is missing.
    static func readEncrypted(in folder: String) throws(StoreError) -> Data? {
        try readIfPresent(name, in: folder)
    }

    /// Returns nil if the directory or the file is missing.
    ///
    /// A directory that we can see but not enter is an error, because the file may be in it. One that we cannot even
    /// see counts as missing, so that a cluster node still starts on a failed disk or with another user's `HOME`.
    static func readIfPresent(_ name: String, in folder: String) throws(StoreError) -> Data? {
        guard FileManager.default.fileExists(atPath: folder) else { return nil }
        let path = "\(folder)/\(name)"
        do {
            return try Data(contentsOf: URL(filePath: path))
        } catch {
            let code = error.errnoValue
            if code == ENOENT || code == ENOTDIR { return nil }
            throw .file(path, code: code)
        }
    }

    // MARK: Writing

    /// Succeeds once the changes are on disk.
    ///
    /// After a failure, the file has either all of them or none, until the next write.
    ///
    /// - Parameter saved: The contents without the changes.
    func append(_ changes: [Entry], to saved: Contents) async -> Result<Void, StoreError> {
        await onQueue { [self] () throws(StoreError) in
            try journal.append(encrypt(changes)) {
                var contents = saved
                contents.apply(changes)
                return snapshot(of: contents)
            }
        }
    }

    /// Leaves the file without the records that have been replaced since its last snapshot.
    func replace(with contents: Contents) async -> Result<Void, StoreError> {
        await onQueue { [self] () throws(StoreError) in try journal.replace(with: snapshot(of: contents)) }
    }

    private func onQueue(_ work: @escaping @Sendable () throws(StoreError) -> Void) async -> Result<Void, StoreError> {
        await withCheckedContinuation { continuation in
            queue.async { continuation.resume(returning: Result(catching: work)) }
        }
    }

    // MARK: Encoding

    private func snapshot(of contents: Contents) -> [UInt8] {
        encrypt([.history(contents.history)] + contents.records.map(Entry.record))
    }

    private func encrypt(_ entries: [Entry]) -> [UInt8] {
        keyring.encrypt(lines: entries.map(encode), context: Self.name)
    }

    private func encode(_ entry: Entry) -> [UInt8] {
        guard case .record(let id, let record) = entry else { return JSON.encode(entry) }
        return encodedRecords.withLock { encodedRecords in
            if let last = encodedRecords[id], last.record == record { return last.json }

            let json = JSON.encode(entry)
            encodedRecords[id] = EncodedRecord(record: record, json: json)
            return json
        }
    }

    private func decode(_ json: [UInt8]) throws -> Entry {
        let entry = try JSON.decode(Entry.self, from: json)
        if case .record(let id, let record) = entry {
            encodedRecords.withLock { $0[id] = EncodedRecord(record: record, json: json) }
        }
        return entry
    }
}
