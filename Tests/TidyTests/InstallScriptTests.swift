import TestSupport
import Testing

/// Runs the script with which the README's commands begin, with stand-ins for the compilers and apt.
@Suite(.throttled) struct InstallScriptTests {
    @Test func `an old Swift is rejected before anything is installed`() async throws {
        let result = try await install(swiftVersion: "6.2.3")

        #expect(result.errors.hasPrefix("Swift 6.2.3 is too old"))
        #expect(result.terminationStatus == .exited(69))
    }

    @Test(arguments: ["6.3", "6.10.1"])
    func `packages are installed even if the update fails`(swiftVersion: String) async throws {
        #expect(try await install(swiftVersion: swiftVersion).errors.contains("apt-get got redis-server"))
    }

    @Test func `apt is told to wait for its lock`() async throws {
        #expect(try await install(swiftVersion: "6.3").errors.contains("apt-get got DPkg::Lock::Timeout=600"))
    }

    @Test func `an old libcurl is rejected before the servers are installed`() async throws {
        let result = try await install(swiftVersion: "6.3", libcurlVersion: "7.81.0")

        #expect(result.errors.contains("libcurl 7.81.0 is too old"))
        #expect(!result.errors.contains("apt-get got redis-server"))
        #expect(result.terminationStatus == .exited(69))
    }

    private func install(swiftVersion: String, libcurlVersion: String = "7.87.0") async throws -> ProcessResult {
        let programs = [
            "swift": "echo 'Swift version \(swiftVersion)'",
            "dpkg-query": "exit 1",
            "apt-get": #"printf 'apt-get got %s\n' "$@" >&2; test "$1" != update && touch "${0%/*}/headers""#,
            "clang": #"test -e "${0%/*}/headers" && echo '#define LIBCURL_VERSION "\#(libcurlVersion)"'"#,
            "sudo": #"exec "$@""#,
        ]
        return try await Sandbox.with { sandbox in
            for (name, script) in programs {
                let path = try sandbox.write("#!/bin/sh\n\(script)\n", to: name)
                try await ProcessResult(running: "chmod", ["+x", path]).checked()
            }
            let environment = ["PATH": "\(sandbox.path):/usr/bin:/bin"]
            return try await ProcessResult(
                running: "bash",
                [repositoryPath + "/deploy/dev/install.sh"],
                environment: environment
            )
        }
    }
}
