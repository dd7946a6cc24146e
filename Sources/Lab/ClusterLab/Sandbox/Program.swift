import FoundationEssentials

/// Locates executables.
package enum Program {
    /// The directories to search: this executable's directory, `PATH`, and the `sbin` directories.
    ///
    /// Debian installs HAProxy and nginx in `/usr/sbin`.
    package static let searchPath: String = {
        let ownPath = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "/"
        let ownFolder = URL(filePath: ownPath).deletingLastPathComponent().path
        let inherited = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
        return "\(ownFolder):\(inherited):/usr/local/sbin:/usr/sbin"
    }()

    /// Returns the path of a program, or throws if it is not installed.
    ///
    /// `wxkeeper` resolves to the executable from the same build. Set `WXKEEPER_PROGRAM` to an absolute path to
    /// override this.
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
