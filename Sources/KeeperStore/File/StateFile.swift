import Basics
import Dispatch
import FoundationEssentials
import Glibc
import KeeperCore
import Synchronization

/// The file behind `FileStore`: lines of JSON, sealed as a whole and replaced atomically.
final class StateFile: Sendable {
    struct Contents {
        var records: [CredentialID: Record] = [:]
        /// Newest first.
        var history: [HistoryList: [Data]] = [:]
    }

    private enum Line: Codable {
        case record(CredentialID, Record)
        case history([HistoryList: [Data]])
    }

    private static let purpose = "state file"
    private static let newline = UInt8(ascii: "\n")

    let secret: Secret
    private let folder: String
    private let seal: Seal
    /// A file of its own, because a lock on the state file would be lost when that is replaced.
    private let lock: Descriptor
    private let queue = DispatchQueue(label: "state-file")
    /// Encoding thousands of unchanged records would take longer than writing them.
    private let encoded = Mutex<[CredentialID: (record: Record, line: Data)]>([:])

    /// Takes the lock, then reads or creates the secret.
    init(folder: String) throws(StoreError) {
        try? FileManager.default.createDirectory(
            atPath: folder,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        lock = try Descriptor(folder + "/state.lock", O_RDWR | O_CREAT)
        guard flock(lock.number, LOCK_EX | LOCK_NB) == 0 else {
            throw errno == EWOULDBLOCK ? .rejected(.file(.locked, path: folder)) : .file(folder)
        }
        self.folder = folder
        if let found = try Self.secret(in: folder) {
            secret = found
        } else {
            secret = try Self.makeSecret(in: folder)
        }
        seal = Seal(secret: secret, cluster: "")
    }

    /// Nil if the file is missing, or too short to be ours.
    static func secret(in folder: String) throws(StoreError) -> Secret? {
        guard let bytes = try read(folder + "/secret") else { return nil }
        let text = String(decoding: bytes, as: UTF8.self).trimmed
        return text.utf8.count < 32 ? nil : Secret(text)
    }

    private static func makeSecret(in folder: String) throws(StoreError) -> Secret {
        let text = Crypto.randomBytes(32).hex
        try replace("secret", in: folder, with: Data("\(text)\n".utf8))
        return Secret(text)
    }

    func unlock() { _ = flock(lock.number, LOCK_UN) }

    /// Nil if the file is damaged; one that cannot be read may be intact, so that is an error.
    func read() throws(StoreError) -> Contents? {
        guard let sealed = try Self.read(folder + "/state") else { return Contents() }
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
                    try Self.replace("state", in: folder, with: seal.seal(bytes: encode(contents), for: Self.purpose))
                    continuation.resume(returning: nil)
                } catch {
                    continuation.resume(returning: error as? StoreError ?? .rejected(.systemError(Excerpt("\(error)"))))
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

    private static func read(_ path: String) throws(StoreError) -> Data? {
        guard FileManager.default.fileExists(atPath: path) else { return nil }
        guard let data = FileManager.default.contents(atPath: path) else { throw .file(path) }
        return data
    }

    private static func replace(_ name: String, in folder: String, with bytes: Data) throws(StoreError) {
        let (path, draft) = ("\(folder)/\(name)", "\(folder)/\(name).new")
        // SAFETY: here and below, C only reads the paths and bytes during the call.
        unsafe unlink(draft)
        defer { unsafe unlink(draft) }
        let file = try Descriptor(draft, O_WRONLY | O_CREAT | O_EXCL)
        var rest = bytes
        while !rest.isEmpty {
            let count = unsafe rest.withUnsafeBytes { unsafe Glibc.write(file.number, $0.baseAddress, $0.count) }
            guard count > 0 else { throw .file(path) }
            rest = rest.dropFirst(count)
        }
        guard file.sync(), unsafe rename(draft, path) == 0 else { throw .file(path) }
        // The rename survives a power cut only once the folder is synced; some file systems cannot do that.
        _ = try? Descriptor(folder, O_RDONLY).sync()
    }
}

/// An open file; a new one is readable by this user only.
private struct Descriptor: ~Copyable {
    let number: Int32

    init(_ path: String, _ flags: Int32) throws(StoreError) {
        // SAFETY: C only reads the path during the call.
        let number = unsafe open(path, flags | O_CLOEXEC, 0o600)
        guard number >= 0 else { throw .file(path) }
        self.number = number
    }

    func sync() -> Bool { fsync(number) == 0 }

    deinit { close(number) }
}

extension StoreError {
    /// Describes the system call on `path` that has just failed.
    static func file(_ path: String, code: Int32 = errno) -> StoreError {
        .rejected(.file(code == ENOSPC || code == EDQUOT ? .diskFull : .inaccessible, path: path))
    }
}
