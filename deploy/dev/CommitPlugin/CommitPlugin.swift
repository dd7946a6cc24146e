import Foundation
import PackagePlugin

/// Generates `Commit.swift` before each build, so that `wxkeeper version` can name the commit.
@main struct CommitPlugin: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let package = context.package.directoryURL
        let script = package.appending(path: "deploy/dev/record-commit.sh")
        let output = context.pluginWorkDirectoryURL.appending(path: "Commit")

        let neededVariables = ["PATH", "HOME", "WXKEEPER_COMMIT"]
        let environment = ProcessInfo.processInfo.environment.filter { neededVariables.contains($0.key) }

        return [
            .prebuildCommand(
                displayName: "Record the commit",
                executable: URL(filePath: "/bin/sh"),
                arguments: [script.path, package.path, output.path],
                environment: environment,
                outputFilesDirectory: output
            )
        ]
    }
}
