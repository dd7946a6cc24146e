import FoundationEssentials
import Glibc
import Synchronization
import SystemPackage

/// A temporary directory, ports and child processes that are all cleaned up at the end of a scope.
package final class Sandbox: Sendable {
    /// The directory, which only this user can read.
    package let path: String
    private let children = Mutex<[ChildProcess]>([])
    private let cleanups = Mutex<[@Sendable () -> Void]>([])
    private let logCount = Atomic(0)

    /// Runs `body`, then kills the processes that it started and removes the directory.
    package static func with<Value>(_ body: (Sandbox) async throws -> Value) async throws -> Value {
        let sandbox = try Sandbox()
        do {
            let value = try await body(sandbox)
            await sandbox.tearDown()
            return value
        } catch {
            await sandbox.tearDown()
            throw error
        }
    }

    private init() throws {
        path = FileManager.default.temporaryDirectory.path + "/wxkeeper-lab-" + UUID().uuidString.prefix(8)
        // SAFETY: `mkdir` only reads the path, and only during the call.
        guard unsafe mkdir(path, 0o700) == 0 else {
            throw LabError("cannot create \(path) (errno \(errno)); set TMPDIR to a writable directory")
        }
    }

    /// Everything that the children have printed.
    package var output: String {
        children.withLock { $0 }.map(\.output).joined(separator: "\n")
    }

    /// Writes a file with mode 600 and returns its path.
    @discardableResult
    package func write(_ text: String, to name: String) throws -> String {
        let file = "\(path)/\(name)"
        // Foundation's `write` would block in fsync.
        let descriptor = try FileDescriptor.open(
            FilePath(file),
            .writeOnly,
            options: [.create, .truncate, .closeOnExec],
            permissions: .ownerReadWrite
        )
        _ = try descriptor.closeAfter { try descriptor.writeAll(text.utf8) }
        return file
    }

    /// Reserves a loopback port (any free one by default) for a server that sets `SO_REUSEADDR`.
    ///
    /// A socket stays bound to the port without listening. That keeps Linux from assigning the port to another process,
    /// even while the server restarts.
    package func port(_ wanted: UInt16 = 0) throws -> Int {
        let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        onTearDown { close(socket) }

        var isOn: Int32 = 1
        // SAFETY: The length matches `isOn`, and `setsockopt` only reads it during the call.
        unsafe setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))

        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = wanted.bigEndian
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)

        // SAFETY: The socket API takes a `sockaddr_in` as a `sockaddr` of that size, and keeps no pointer to it.
        let isBound = unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { generic in
                unsafe bind(socket, generic, size) == 0 && getsockname(socket, generic, &size) == 0
            }
        }
        guard isBound else {
            let reason = Errno(rawValue: errno)
            throw LabError("cannot listen on 127.0.0.1:\(wanted): \(reason)")
        }
        return Int(UInt16(bigEndian: address.sin_port))
    }

    /// Starts a program, given by name or path, with only `PATH` and `environment` in its environment.
    @discardableResult
    package func start(
        _ program: String,
        _ arguments: [String] = [],
        environment: [String: String] = [:]
    ) async throws -> ChildProcess {
        let command = [try Program.find(program)] + arguments
        let name = URL(filePath: program).lastPathComponent
        let number = logCount.add(1, ordering: .relaxed).newValue

        let child = try await ChildProcess(command, environment: environment, log: "\(path)/\(name)-\(number).log")
        children.withLock { $0.append(child) }
        return child
    }

    /// Registers `cleanup` to run at teardown, after the children have been killed.
    func onTearDown(_ cleanup: @escaping @Sendable () -> Void) {
        cleanups.withLock { $0.append(cleanup) }
    }

    private func tearDown() async {
        let newestFirst = children.withLock { $0 }.reversed()
        for child in newestFirst {
            await child.kill()
        }
        for cleanup in cleanups.withLock({ $0 }) {
            cleanup()
        }
        try? FileManager.default.removeItem(atPath: path)
    }
}

/// Reads a file as UTF-8, replacing invalid bytes.
package func readFile(_ path: String) throws -> String {
    let data = try Data(contentsOf: URL(filePath: path))
    return String(decoding: data, as: UTF8.self)
}
