import Foundation
import PackagePlugin

/// Generates `Commit.swift` before each build.
@main struct CommitPlugin: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let root = context.package.directoryURL
        let output = context.pluginWorkDirectoryURL.appending(path: "Commit")
        let known = ["PATH", "HOME", "WXKEEPER_COMMIT"]
        return [
            .prebuildCommand(
                displayName: "Record the commit",
                executable: URL(filePath: "/bin/sh"),
                arguments: [root.appending(path: "deploy/scripts/record-commit.sh").path, root.path, output.path],
                environment: ProcessInfo.processInfo.environment.filter { known.contains($0.key) },
                outputFilesDirectory: output
            )
        ]
    }
}
