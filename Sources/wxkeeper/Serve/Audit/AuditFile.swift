internal import Foundation
internal import KeeperHTTP
internal import SystemPackage

/// The file in which the audit stands, and the full ones before it: `audit.jsonl.1` is the last of them.
///
/// It is opened for each line. So whatever becomes of it meanwhile, moved by logrotate, deleted or shortened, the next
/// line stands where it belongs.
struct AuditFile: Sendable {
    let path: String
    /// How long it may become, in bytes, unless one line alone is longer.
    let size: Int
    /// How many files before it are kept.
    let keep: Int

    /// Writes a line, its end included.
    func append(_ line: String) throws(AuditFailure) {
        do {
            try write(Array(line.utf8))
        } catch let failure as AuditFailure {
            throw failure
        } catch let error as Errno {
            throw AuditFailure(reason: "\(error)")
        } catch {
            throw AuditFailure(reason: "the file is full and cannot be renamed")
        }
    }

    private func write(_ line: [UInt8]) throws {
        var file = try open()
        var length = try length(of: file)
        if length > 0, length + line.count > size {
            try file.close()
            try makeRoom()
            file = try open()
            length = try self.length(of: file)
        }
        try file.closeAfter {
            do {
                try file.writeAll(line)
            } catch {
                // Of a disk that has become full it may have taken a part.
                try? file.resize(to: Int64(length))
                throw error
            }
        }
    }

    /// Nobody but this user may read it.
    ///
    /// A link is not followed, for it may lead to a file that is somebody else's; and no pipe is waited for.
    private func open() throws -> FileDescriptor {
        try FileDescriptor.open(
            FilePath(path), .writeOnly, options: [.append, .create, .noFollow, .closeOnExec, .nonBlocking],
            permissions: [.ownerRead, .ownerWrite])
    }

    private func length(of file: FileDescriptor) throws -> Int {
        let found = try? Stat(file)
        guard let found, found.type == .regular else {
            try file.close()
            throw AuditFailure(reason: "it is no plain file")
        }
        return Int(found.size)
    }

    /// Gives each file the name of the one before it; the oldest goes, with those that were kept when more were.
    private func makeRoom() throws {
        let names = [path] + (1...keep).map { "\(path).\($0)" }
        let manager = FileManager.default
        var oldest = keep
        while manager.fileExists(atPath: "\(path).\(oldest)") {
            try? manager.removeItem(atPath: "\(path).\(oldest)")
            oldest += 1
        }
        for index in (0..<keep).reversed() where manager.fileExists(atPath: names[index]) {
            try manager.moveItem(atPath: names[index], toPath: names[index + 1])
        }
    }
}
