import FoundationEssentials

/// Locates executables.
package enum Program {
    /// The folder of the running program, then `PATH`, then the folders where Debian installs HAProxy and nginx.
    package static let searchPath: String = {
        let ownPath = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "/"
        let ownFolder = URL(filePath: ownPath).deletingLastPathComponent().path
        let inherited = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
        return "\(ownFolder):\(inherited):/usr/local/sbin:/usr/sbin"
    }()

    /// Returns the path of a program, or throws if it is not installed.
    ///
    /// `wxkeeper` resolves to the one from the same build, unless `WXKEEPER_PROGRAM` gives the absolute path of
    /// another.
    package static func find(_ name: String) throws -> String {
        let candidates: [String]
        if name.contains("/") {
            candidates = [name]
        } else if name == "wxkeeper", let path = ProcessInfo.processInfo.environment["WXKEEPER_PROGRAM"] {
            candidates = [path]
        } else {
            candidates = searchPath.split(separator: ":").map { folder in "\(folder)/\(name)" }
        }

        guard let path = candidates.first(where: FileManager.default.isExecutableFile) else {
            throw LabError("cannot find the program \(name): install it, or add its directory to PATH")
        }
        return path
    }
}
