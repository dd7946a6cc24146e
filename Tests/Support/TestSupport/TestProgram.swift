package import ClusterLab
import Testing

/// The helper programs in `Tests/Programs`, which are written in Python, C, Lua and Bash.
package enum TestProgram {
    package static let folder = repositoryPath + "/Tests/Programs"

    package static func path(_ name: String) -> String { "\(folder)/\(name)" }

    package static func source(_ name: String) throws -> String { try readFile(path(name)) }
}

extension ChildProcess {
    /// Fails the test if this Python server has exited or one of its handlers has crashed.
    ///
    /// Either closes the connection, which a test could mistake for the network error that it expects.
    package func expectNoCrash() {
        #expect(terminationStatus == nil)
        #expect(!output.contains("Traceback"))
    }
}

extension Sandbox {
    /// Compiles the test program `NAME.c` into `NAME.so` in this sandbox, and returns its path for `LD_PRELOAD`.
    @discardableResult
    package func compileLibrary(_ source: String) async throws -> String {
        let library = "\(path)/\(source.dropLast(".c".count)).so"
        let arguments = ["-shared", "-fPIC", "-o", library, TestProgram.path(source)]
        try await ProcessResult(running: "clang", arguments).checked()
        return library
    }
}
