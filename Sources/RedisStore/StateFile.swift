internal import Foundation
internal import KeeperCore
internal import Synchronization

/// The file behind `FileStore`: lines of JSON, sealed as a whole and replaced atomically.
final class StateFile: Sendable {
    struct Contents {
        var records: [AppID: Record] = [:]
        /// Newest first.
        var history: [HistoryList: [Data]] = [:]
    }

    private enum Line: Codable {
        case record(AppID, Record)
        case history([HistoryList: [Data]])
    }

    private static let purpose = "state file"
    private static let newline = UInt8(ascii: "\n")

    private let url: URL
    private let seal: Seal
    /// A file of its own, because a lock on the state file would be lost when that is replaced.
    private let lock: FileHandle
    private let queue = DispatchQueue(label: "state-file")
    /// Encoding thousands of unchanged records would take longer than writing them.
    private let encoded = Mutex<[AppID: (record: Record, line: Data)]>([:])

    /// Takes the lock.
    init(path: String, secret: String) throws(StoreError) {
        (url, seal) = (URL(fileURLWithPath: path), Seal(secret: secret, cluster: ""))
        do { lock = try Self.openFile(path + ".lock", O_RDWR | O_CREAT) } catch { throw Self.refusal(error) }
        guard flock(lock.fileDescriptor, LOCK_EX | LOCK_NB) == 0 else {
            throw .rejected(.named(errno == EWOULDBLOCK ? "LOCKED" : "STATEFILE"))
        }
    }

    func unlock() { _ = flock(lock.fileDescriptor, LOCK_UN) }

    /// Nil if the file is damaged; one that cannot be read may be intact, so that is an error.
    func read() throws(StoreError) -> Contents? {
        guard FileManager.default.fileExists(atPath: url.path) else { return Contents() }
        guard let sealed = try? Data(contentsOf: url) else { throw .rejected(.named("STATEFILE")) }
        guard let plain = seal.open(bytes: sealed, for: Self.purpose) else { return nil }
        var contents = Contents()
        for line in plain.split(separator: Self.newline) {
            switch try? JSONDecoder().decode(Line.self, from: line) {
            case .record(let app, let record):
                contents.records[app] = record
                encoded.withLock { $0[app] = (record, line) }
            case .history(let history): contents.history = history
            case nil: return nil
            }
        }
        return contents
    }

    /// Returns nil once the contents are on disk.
    func write(_ contents: Contents) async -> StoreError? {
        await withCheckedContinuation { continuation in
            queue.async { [self] in
                do {
                    try replace(with: seal.seal(bytes: encode(contents), for: Self.purpose))
                    continuation.resume(returning: nil)
                } catch {
                    continuation.resume(returning: Self.refusal(error))
                }
            }
        }
    }

    private func encode(_ contents: Contents) throws -> Data {
        try encoded.withLock { encoded in
            var plain = try JSONEncoder().encode(Line.history(contents.history))
            for (app, record) in contents.records {
                if encoded[app]?.record != record {
                    encoded[app] = (record, try JSONEncoder().encode(Line.record(app, record)))
                }
                plain.append(Self.newline)
                plain.append(encoded[app]!.line)
            }
            return plain
        }
    }

    private func replace(with bytes: Data) throws {
        let draft = url.path + ".new"
        // SAFETY: here and below, C only reads the paths during the call.
        unsafe unlink(draft)
        defer { unsafe unlink(draft) }
        let file = try Self.openFile(draft, O_WRONLY | O_CREAT | O_EXCL)
        try file.write(contentsOf: bytes)
        try file.synchronize()
        guard unsafe rename(draft, url.path) == 0 else { throw Self.lastError }
        // The rename survives a power cut only once the folder is synced; some file systems cannot do that.
        try? Self.openFile(url.deletingLastPathComponent().path, O_RDONLY).synchronize()
    }

    private static func openFile(_ path: String, _ flags: Int32) throws -> FileHandle {
        // SAFETY: C only reads the path during the call.
        let descriptor = unsafe open(path, flags | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw lastError }
        return FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    }

    private static var lastError: CocoaError {
        CocoaError(errno == ENOSPC || errno == EDQUOT ? .fileWriteOutOfSpace : .fileWriteUnknown)
    }

    static func refusal(_ error: any Error) -> StoreError {
        .rejected(.named((error as? CocoaError)?.code == .fileWriteOutOfSpace ? "DISKFULL" : "STATEFILE"))
    }
}
