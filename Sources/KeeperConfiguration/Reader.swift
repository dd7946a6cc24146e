import Basics
import FoundationEssentials
import Glibc

/// One pass over a configuration: its input, the keys that were asked for, and the problems found so far.
final class Reader {
    /// Nil if there are only variables.
    let file: String?
    /// Whether every user may read the file.
    var isPublic = false
    /// Who will run the node, if that is known to be somebody else.
    var serviceUser: SystemUser?
    var problems: [Problem] = []
    var warnings: [Problem] = []
    /// The keys that were asked for in each kind of section, such as `apps[]`.
    var knownKeys: [String: [String]] = [:]
    /// The key path at which each value that must be unique first appeared.
    var firstUses: [String: String] = [:]
    private(set) var knownVariables: Set<String> = []

    private let bytes: [UInt8]
    private let folder: String
    let environment: [String: String]

    init(_ bytes: [UInt8], file: String?, folder: String, environment: [String: String]) {
        (self.bytes, self.file, self.folder, self.environment) = (bytes, file, folder, environment)
    }

    convenience init(file path: String?, environment: [String: String]) throws(ConfigurationError) {
        var file: SmallFile?
        if let path {
            do { file = try SmallFile(path: path, limit: 16 << 20) } catch {
                let words = ("cannot read the file: \(error)", error.words.chinese)
                throw ConfigurationError(problems: [Problem(source: path, words)])
            }
        }
        self.init(file?.bytes ?? [], file: path, folder: SmallFile.parent(of: path ?? ""), environment: environment)
        isPublic = file?.isPublic ?? false
    }

    /// The root of the document; with `only`, parsing stops once those sections have been seen.
    func parse(only sections: Set<String>? = nil) throws(ConfigurationError) -> Value {
        guard let file else { return Value(reader: self, source: "environment") }
        do {
            return Value(reader: self, source: file, yaml: try YAMLParser(bytes).document(until: sections), line: 1)
        } catch {
            problems.append(Problem(source: file, line: error.line, found: error.found, allowed: error.allowed))
            throw failure
        }
    }

    /// Throws if any value was rejected.
    func finish() throws(ConfigurationError) {
        guard problems.isEmpty else { throw failure }
    }

    private var failure: ConfigurationError {
        let lookalikes = Problem.lookalikes(in: bytes, file: file ?? "")
        // On such a line, the other problems only follow from the wrong character.
        let explained = Set(lookalikes.map(\.line))
        var seen: Set<Problem> = []
        let all = lookalikes + problems.filter { !explained.contains($0.line) && seen.insert($0).inserted }
        return ConfigurationError(problems: all.sorted { $0.line ?? .max < $1.line ?? .max })
    }

    // MARK: The machine

    static let hostName = ProcessInfo.processInfo.hostName

    /// A relative path starts at the folder of the configuration file.
    func resolve(_ path: String) -> String? {
        guard !path.isEmpty, !path.utf8.contains(0) else { return nil }
        return path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }

    /// What to tell root about a file that the node's own user cannot read; nil if it can, or nobody knows.
    func denial(ofReading path: String) -> Words? {
        // systemd reads these as root, and gives the service a copy.
        if let credentials = environment["CREDENTIALS_DIRECTORY"], path.hasPrefix(credentials + "/") { return nil }
        guard let serviceUser, serviceUser.isDenied(reading: path) else { return nil }
        let name = serviceUser.name
        return (
            "the node runs as \(name), who cannot read this file; run chown \(name) \(path), and check the folders above it",
            "节点以 \(name) 用户运行，该用户读不了这个文件；请执行 chown \(name) \(path)，并检查上级目录的权限"
        )
    }

    func variable(_ name: String) -> String? {
        knownVariables.insert(name)
        return environment[name]
    }

    /// Warnings about `WXKEEPER_…` variables that nothing has read.
    var unknownVariables: [Problem] {
        let ofCommandsAndTests = ["URL", "KEY", "LANG", "STRICT", "LONG", "SDKS"].map { "WXKEEPER_" + $0 }
        let known = knownVariables.sorted() + ofCommandsAndTests
        return environment.keys.sorted().compactMap { name in
            // Kubernetes sets these for a service that is called wxkeeper.
            let isFromKubernetes =
                name.contains("_PORT_") || name.contains("_SERVICE_")
                || name.hasSuffix("_PORT") && environment[name]?.hasPrefix("tcp:") == true
            guard name.hasPrefix("WXKEEPER_"), !known.contains(name), !isFromKubernetes else { return nil }
            let closest = known.first { name.hasPrefix($0) } ?? Suggestion.closest(to: name, among: known)
            let hint = closest.map { ("did you mean \($0)?", "是不是想写 \($0)？") } ?? ("it is ignored", "已忽略")
            return Problem(source: name.printable(limit: 64), ("unknown variable; \(hint.0)", "未知的环境变量，\(hint.1)"))
        }
    }
}

/// The contents of a file of bounded size.
package struct SmallFile {
    /// Leaves out the path, which may be a secret that was written in the wrong place.
    package struct Failure: Error, CustomStringConvertible {
        /// The system's words, such as "Permission denied".
        package let description: String
        var words: Words { ("a file that cannot be read (\(description))", "文件读取失败（\(description)）") }

        init(_ code: Int32) { description = unsafe String(cString: strerror(code)) }
    }

    let path: String
    private(set) var bytes: [UInt8] = []
    /// Whether every user of the machine may read it.
    let isPublic: Bool

    /// Without the byte order mark and the line break that editors add.
    package var text: String { String(utf8: bytes.dropFirst(bytes.starts(with: "\u{FEFF}".utf8) ? 3 : 0)).trimmed }

    /// Reads a file or a pipe of at most `limit` bytes.
    package init(path: String, limit: Int = 4096) throws(Failure) {
        // Opening a named pipe would otherwise wait for a writer for ever.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { throw Failure(errno) }
        defer { close(descriptor) }
        _ = fcntl(descriptor, F_SETFL, 0)
        var status = stat()
        self.path = path
        isPublic = unsafe fstat(descriptor, &status) == 0 && status.st_mode & S_IROTH != 0
        var buffer = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= limit {
            let count = unsafe read(descriptor, &buffer, buffer.count)
            if count == 0 { return }
            guard count > 0 || errno == EINTR else { throw Failure(errno) }
            bytes += buffer.prefix(max(count, 0))
        }
        throw Failure(EFBIG)
    }

    static func parent(of path: String) -> String { path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "." }

    /// Whether this user can write in a folder, after creating it if necessary.
    static func canWrite(inFolder path: String) -> Bool {
        if unsafe access(path + "/", W_OK | X_OK) == 0 { return true }
        return errno == ENOENT && path != "." && canWrite(inFolder: parent(of: path))
    }
}
