import Foundation
import LocalCluster
import Testing

/// Tests `deploy/subjects.sh`, which checks the subjects of commits.
@Suite struct SubjectTests {
    private static let longest = "Core: " + String(repeating: "é", count: 66)

    @Test(arguments: [(longest, true), (longest + "e", false), ("add a test", false), ("Add a test.", false)])
    func onlyWellFormedSubjectsPass(subject: String, passes: Bool) async throws {
        try await Folder.with { folder in
            let git = ["-C", folder.path, "-c", "user.name=a", "-c", "user.email=a@b.c"]
            for command in [["init"], ["commit", "--allow-empty", "-m", subject]] {
                // The script ignores commits that are older than the rule.
                let end = try await Finished(
                    running: "git", git + command, environment: ["GIT_COMMITTER_DATE": "2026-12-01T00:00:00Z"])
                try #require(end.ending == .exited(0), "\(end.errors)")
            }
            let end = try await Finished(running: Repository.root.path + "/deploy/subjects.sh", [folder.path])
            #expect(end.ending == .exited(passes ? 0 : 1), "\(end.errors)")
        }
    }
}
