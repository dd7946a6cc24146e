import FoundationEssentials
import Glibc
import Synchronization
import SystemPackage

/// A temporary folder, ports and child processes that all go away at the end of a scope.
package final class Sandbox: Sendable {
    /// The folder, which only this user can read.
    package let path = FileManager.default.temporaryDirectory.path + "/wxkeeper-lab-" + UUID().uuidString.prefix(8)
    private let children = Mutex<[Child]>([])
    private let cleanups = Mutex<[@Sendable () -> Void]>([])
    private let logCount = Atomic(0)

    /// Runs `body`, then kills what it started and removes the folder.
    package static func with<Value>(_ body: (Sandbox) async throws -> Value) async throws -> Value {
        let sandbox = Sandbox()
        guard unsafe mkdir(sandbox.path, 0o700) == 0 else {
            throw LabError("cannot create \(sandbox.path) (errno \(errno)); set TMPDIR to a writable folder")
        }
        let result: Result<Value, any Error>
        do { result = .success(try await body(sandbox)) } catch { result = .failure(error) }
        for child in sandbox.children.withLock(\.self).reversed() { await child.kill() }
        for cleanup in sandbox.cleanups.withLock(\.self) { cleanup() }
        try? FileManager.default.removeItem(atPath: sandbox.path)
        return try result.get()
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

    /// Reserves a loopback port, by default any, for a server that sets `SO_REUSEADDR`.
    ///
    /// A socket stays bound to the port without listening. Linux then assigns it to nobody else, even while the
    /// server restarts.
    package func port(_ wanted: UInt16 = 0) throws -> Int {
        let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        atEnd { close(socket) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = wanted.bigEndian
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var size = socklen_t(MemoryLayout<sockaddr_in>.size)
        unsafe setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, [Int32(1)], 4)
        let isBound = unsafe withUnsafeMutablePointer(to: &address) {
            unsafe $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(socket, $0, size) == 0 && getsockname(socket, $0, &size) == 0
            }
        }
        guard isBound else {
            throw LabError("cannot listen on 127.0.0.1:\(wanted): \(unsafe String(cString: strerror(errno)))")
        }
        return Int(address.sin_port.bigEndian)
    }

    /// Starts a program, given by name or path, with only `PATH` and `environment` in its environment.
    @discardableResult
    package func start(
        _ program: String,
        _ arguments: [String] = [],
        environment: [String: String] = [:]
    ) async throws -> Child {
        let name = "\(URL(filePath: program).lastPathComponent)-\(logCount.add(1, ordering: .relaxed).newValue).log"
        let child = try await Child(
            [Program.find(program)] + arguments,
            environment: environment,
            log: "\(path)/\(name)"
        )
        children.withLock { $0.append(child) }
        return child
    }

    /// Everything that the children have printed.
    package var output: String { children.withLock(\.self).map(\.output).joined(separator: "\n") }

    func atEnd(_ cleanup: @escaping @Sendable () -> Void) { cleanups.withLock { $0.append(cleanup) } }
}

/// Something in the laboratory did not start, or did not happen in time.
package struct LabError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

/// Polls until `condition` holds; throws ``LabError`` after `limit`, which only a fault should reach.
package func eventually(
    _ what: @autoclosure () -> String,
    within limit: Duration = .seconds(60),
    every pause: Duration = .milliseconds(20),
    _ condition: () async throws -> Bool
) async throws {
    let deadline = ContinuousClock.now + limit
    while try await !condition() {
        guard .now < deadline else { throw LabError("timed out after \(limit) waiting until \(what())") }
        try await Task.sleep(for: pause)
    }
}

/// The text of a file.
package func readFile(_ path: String) throws -> String {
    String(decoding: try Data(contentsOf: URL(filePath: path)), as: UTF8.self)
}
