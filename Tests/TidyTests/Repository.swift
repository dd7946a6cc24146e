import Foundation
import TestSupport

/// Provides access to the files in this repository.
///
/// All paths are relative to its root.
enum Repository {
    private static let root = URL(filePath: repositoryPath)

    static func exists(_ path: String) -> Bool {
        FileManager.default.fileExists(atPath: root.appending(path: path).path)
    }

    /// The contents of a file.
    ///
    /// Invalid UTF-8, such as image data, is decoded as replacement characters.
    static func text(of path: String) throws -> String {
        String(decoding: try Data(contentsOf: root.appending(path: path)), as: UTF8.self)
    }

    /// Recursively lists the files in `folder` that end in `suffix`.
    ///
    /// Throws if the directory does not exist.
    static func files(in folder: String, endingIn suffix: String = "") throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: folder).path)
            .filter { $0.hasSuffix(suffix) }
            .map { "\(folder)/\($0)" }
            .filter(isRegularFile)
            .sorted()
    }

    private static func isRegularFile(_ path: String) -> Bool {
        let attributes = try? FileManager.default.attributesOfItem(atPath: root.appending(path: path).path)
        return attributes?[.type] as? FileAttributeType == .typeRegular
    }
}

extension String {
    /// The last component of a path.
    var fileName: String { URL(filePath: self).lastPathComponent }

    /// Returns the first capture group from each match of `pattern`.
    ///
    /// `^` and `$` match at every line. `NSRegularExpression` is much faster than `Regex` on whole files.
    func captures(of pattern: String) throws -> [String] {
        let text = NSString(string: self)
        let expression = try NSRegularExpression(pattern: pattern, options: .anchorsMatchLines)
        let matches = expression.matches(in: self, range: NSRange(location: 0, length: text.length))
        return matches.map { text.substring(with: $0.range(at: 1)) }
    }

    func removingMatches(of pattern: String) -> String {
        replacingOccurrences(of: pattern, with: "", options: .regularExpression)
    }
}
