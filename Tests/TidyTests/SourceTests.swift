import TestSupport
import Testing

/// Source code rules that the compiler and swift-format can't enforce.
@Suite(.exclusive) struct SourceTests {
    /// The modules that run in the simulation.
    ///
    /// They must be deterministic, so that a run can be replayed from its seed.
    private static let deterministicModules = ["KeeperCore", "ClusterSimulation"]

    /// The parts of Basics that call into the system: libcrypto, the resolver and threads.
    private static let impureNames = ["Crypto", "HostNames", "startThread"]

    /// Checking imports isn't enough, because clocks are part of the standard library.
    @Test(arguments: deterministicModules)
    func `deterministic modules do not read the system clock`(module: String) async throws {
        let folder = try await Target.named(module).folder
        try forbid("ContinuousClock|SuspendingClock", in: folder)
    }

    @Test(arguments: deterministicModules)
    func `deterministic modules use only seeded randomness`(module: String) async throws {
        let folder = try await Target.named(module).folder
        try forbid("SystemRandomNumberGenerator", in: folder)
        try forbid(#"\.(random|randomElement|shuffle|shuffled)\((?!.*using:)"#, in: folder)
    }

    @Test func `the core is synchronous`() async throws {
        let core = try await Target.named("KeeperCore")
        try forbid(#"\b(Task|async|await)\b"#, in: core.folder)
    }

    @Test(arguments: impureNames)
    func `the core uses only the pure parts of Basics`(impureName: String) async throws {
        let core = try await Target.named("KeeperCore")
        let basics = try await Target.named("Basics")

        // Make sure that the name still exists, or a rename would silently disable this check.
        let declarations = try lines(matching: #"(enum|struct|class|func) \#(impureName)\b"#, in: basics.folder)
        try #require(!declarations.isEmpty, "\(impureName) no longer exists; update the list")

        try forbid(#"\b\#(impureName)\b"#, in: core.folder)
    }

    /// Foundation's `Process` can crash a program that has many threads.
    ///
    /// Use ClusterLab's process helpers instead.
    @Test(arguments: ["Sources", "Tests"])
    func `Foundation's Process is not used`(folder: String) throws {
        try forbid(#"\bProcess\(\)"#, in: folder)
    }

    /// Nothing here is a library product, so `package` is the widest access that a declaration needs.
    @Test func `nothing is declared public`() throws {
        try forbid(#"^\s*(@\w+ |final |static |nonisolated )*(public|open) (?!import )"#, in: "Sources")
    }

    @Test func `tests are named with sentences in backticks`() throws {
        for file in try Repository.files(in: "Tests", endingIn: ".swift") {
            let names = try Repository.text(of: file).captures(of: #"(?s)^ *@Test\b.*?\bfunc ([^(]+)"#)
            #expect(names.filter { !$0.hasPrefix("`") } == [], "\(file)")
        }
    }

    @Test func `suites with asynchronous tests are throttled`() throws {
        let topLevelType = #"(?s)^((?:@Suite|struct|final class)\b.*?^\})"#
        for file in try Repository.files(in: "Tests", endingIn: ".swift") {
            for suite in try Repository.text(of: file).captures(of: topLevelType) {
                let hasAsyncTest = try !suite.captures(of: #"`\([^{]*\b(async)\b"#).isEmpty
                let isThrottled = try !suite.captures(of: #"^@Suite\(.*\.(throttled|exclusive)"#).isEmpty
                #expect(isThrottled || !hasAsyncTest, "\(file) needs @Suite(.throttled)")
            }
        }
    }

    private func forbid(_ pattern: String, in folder: String) throws {
        for line in try lines(matching: pattern, in: folder) {
            Issue.record("\(line)")
        }
    }

    /// The matching lines of Swift code, each prefixed with its file's path.
    ///
    /// Comment lines are ignored.
    private func lines(matching pattern: String, in folder: String) throws -> [String] {
        try Repository.files(in: folder, endingIn: ".swift").flatMap { file in
            let lines = try Repository.text(of: file).captures(of: "^(?! *//)(.*(?:\(pattern)).*)")
            return lines.map { "\(file): \($0)" }
        }
    }
}
