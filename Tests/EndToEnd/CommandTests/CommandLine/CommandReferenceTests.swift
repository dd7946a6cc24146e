import TestSupport
import Testing

@Suite(.throttled) struct CommandReferenceTests {
    @Test(arguments: [("en", "docs"), ("zh", "docs/zh")])
    func `the command reference matches the help`(language: String, folder: String) async throws {
        let command = "deploy/dev/command-reference.py wxkeeper \(language) | diff \(folder)/reference/commands.md -"
        let result = try await ProcessResult(running: "sh", ["-c", command], in: repositoryPath)

        #expect(result.terminationStatus == .exited(0), "run `make commands`:\n\(result.errors)\(result.output)")
    }
}
