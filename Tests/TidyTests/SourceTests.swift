import Testing

/// Rules for the sources that neither the compiler nor swift-format can express.
struct SourceTests {
    /// The modules that run inside a simulated world, which a seed must replay exactly.
    private static let deterministicModules = ["KeeperCore", "ClusterSimulation"]

    /// The parts of Basics that call into the system: libcrypto, the resolver and threads.
    private static let impureNames = ["Crypto", "HostNames", "startThread"]

    /// The standard library offers clocks without an import.
    @Test(arguments: deterministicModules)
    func timeComesFromOutside(module: String) async throws {
        let folder = try await Target.named(module).folder
        try forbid("ContinuousClock|SuspendingClock", in: folder)
    }

    @Test(arguments: deterministicModules)
    func randomnessComesFromOutside(module: String) async throws {
        let folder = try await Target.named(module).folder
        try forbid("SystemRandomNumberGenerator", in: folder)
        try forbid(#"\.(random|randomElement|shuffle|shuffled)\((?!.*using:)"#, in: folder)
    }

    @Test func theCoreIsSynchronous() async throws {
        let core = try await Target.named("KeeperCore")
        try forbid(#"\b(Task|async|await)\b"#, in: core.folder)
    }

    @Test(arguments: impureNames)
    func theCoreUsesOnlyThePurePartsOfBasics(impureName: String) async throws {
        let core = try await Target.named("KeeperCore")
        let basics = try await Target.named("Basics")

        // After a renaming, the old name would be forbidden in vain.
        let declarations = try lines(matching: #"(enum|struct|class|func) \#(impureName)\b"#, in: basics.folder)
        try #require(!declarations.isEmpty, "\(impureName) no longer exists; update the list")

        try forbid(#"\b\#(impureName)\b"#, in: core.folder)
    }

    /// Foundation's `Process` can crash a program that has many threads.
    ///
    /// ClusterLab has other ways to run a program.
    @Test(arguments: ["Sources", "Tests"])
    func foundationsProcessIsNotUsed(folder: String) throws {
        try forbid(#"\bProcess\(\)"#, in: folder)
    }

    /// Nothing here is a library product, so `package` is the widest access that a declaration needs.
    @Test func nothingIsDeclaredPublic() throws {
        try forbid(#"^\s*(@\w+ |final |static |nonisolated )*(public|open) (?!import )"#, in: "Sources")
    }

    private func forbid(_ pattern: String, in folder: String) throws {
        for line in try lines(matching: pattern, in: folder) {
            Issue.record("\(line)")
        }
    }

    /// The lines of Swift code that match, each after the path of its file.
    ///
    /// Comment lines do not count.
    private func lines(matching pattern: String, in folder: String) throws -> [String] {
        try Repository.files(in: folder, endingIn: ".swift").flatMap { file in
            let lines = try Repository.text(of: file).captures(of: "^(?! *//)(.*(?:\(pattern)).*)")
            return lines.map { "\(file): \($0)" }
        }
    }
}
