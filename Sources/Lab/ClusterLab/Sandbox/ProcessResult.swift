/// The result of running a program to completion.
package struct ProcessResult: Sendable {
    /// A script that redirects standard input and standard error to files, then execs the program.
    ///
    /// `ChildProcess` alone supports neither input nor a separate error stream.
    ///
    /// `$0` is the directory for those files, `$1` is the working directory, and the rest is the command.
    private static let launcher = """
        exec <"$0/input" 2>"$0/errors"
        cd "$1" && shift && exec "$@"
        """

    package let terminationStatus: ChildProcess.TerminationStatus
    /// Standard output.
    package let output: String
    /// Standard error.
    package let errors: String

    /// Runs a program as ``Sandbox/start(_:_:environment:)`` does.
    ///
    /// After `timeout` it kills the program and throws.
    @discardableResult
    package init(
        running program: String,
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        input: String = "",
        in folder: String = ".",
        within timeout: Duration = .seconds(120)
    ) async throws {
        let command = [try Program.find(program)] + arguments
        self = try await Sandbox.with { sandbox in
            try sandbox.write(input, to: "input")
            let shellArguments = ["-c", Self.launcher, sandbox.path, folder] + command
            let child = try await sandbox.start("/bin/sh", shellArguments, environment: environment)

            let terminationStatus = try await child.ended(within: timeout)
            return ProcessResult(
                terminationStatus: terminationStatus,
                output: child.output,
                errors: try readFile(sandbox.path + "/errors")
            )
        }
    }

    private init(terminationStatus: ChildProcess.TerminationStatus, output: String, errors: String) {
        self.terminationStatus = terminationStatus
        self.output = output
        self.errors = errors
    }

    /// Returns the output, or throws if the exit status is not 0.
    @discardableResult
    package func checked() throws -> String {
        guard terminationStatus == .exited(0) else {
            throw LabError("a command \(terminationStatus): \(errors)\(output)")
        }
        return output
    }
}
