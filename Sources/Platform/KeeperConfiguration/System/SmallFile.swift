import Basics
import FoundationEssentials
import Glibc
package import Localization
import SystemPackage

/// The contents of a file of bounded size.
package struct SmallFile {
    /// Why a file cannot be read.
    ///
    /// Its text omits the path, which matters if the operator entered a secret there by mistake.
    package enum Failure: Error, Equatable {
        case system(String)
        case tooLarge(limit: Int)
        case notUTF8
    }

    package static let maxSecretBytes = 4096

    let path: String
    let bytes: [UInt8]
    /// Whether the file is world-readable.
    let isPublic: Bool

    /// Reads a file or a pipe of at most `limit` bytes.
    package init(path: String, limit: Int = maxSecretBytes) throws(Failure) {
        self.path = path
        do {
            // Without `nonBlocking`, opening a named pipe would block until it has a writer.
            let file = try FileDescriptor.open(FilePath(path), .readOnly, options: [.closeOnExec, .nonBlocking])
            defer { try? file.close() }

            // Switch back to blocking reads, because a pipe's writer may be slow.
            _ = fcntl(file.rawValue, F_SETFL, 0)

            isPublic = try file.stat().permissions.contains(.otherRead)
            bytes = try Self.read(file, untilPast: limit)
        } catch {
            throw .system("\(error)")
        }
        guard bytes.count <= limit else { throw .tooLarge(limit: limit) }
    }

    /// Reads the next line of standard input, and leaves the rest for the next option that asks for it.
    package static func lineOfStandardInput() throws(Failure) -> String {
        var bytes: [UInt8] = []
        while let byte = UInt8(exactly: getchar()), byte != UInt8(ascii: "\n") {
            bytes.append(byte)
            guard bytes.count <= maxSecretBytes else { throw .tooLarge(limit: maxSecretBytes) }
        }
        return try text(of: bytes)
    }

    /// Returns the contents without the white space that editors add at either end.
    package func text() throws(Failure) -> String {
        try Self.text(of: bytes)
    }

    /// The lines that are text.
    ///
    /// PEM allows comments around its blocks, and `openssl pkcs12` does not always write them in UTF-8.
    package var pemText: String {
        Self.lines(of: bytes).compactMap(\.self).joined(separator: "\n").trimmed
    }

    /// Decodes each line, and returns nil for one that is not UTF-8.
    ///
    /// Foundation drops a byte order mark. Joining two files leaves one in the middle, so each line is decoded alone.
    static func lines(of bytes: [UInt8]) -> [String?] {
        let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return lines.map { String(bytes: $0, encoding: .utf8) }
    }

    private static func text(of bytes: [UInt8]) throws(Failure) -> String {
        let lines = lines(of: bytes)
        guard !lines.contains(nil) else { throw .notUTF8 }
        return lines.compactMap(\.self).joined(separator: "\n").trimmed
    }

    private static func read(_ file: FileDescriptor, untilPast limit: Int) throws -> [UInt8] {
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= limit {
            // SAFETY: `read` stays within the buffer and does not retain it.
            let count = try unsafe buffer.withUnsafeMutableBytes { try unsafe file.read(into: $0) }
            if count == 0 { break }
            bytes += buffer.prefix(count)
        }
        return bytes
    }
}

extension SmallFile.Failure: Localizable {
    package func text(in language: Language) -> String {
        switch self {
        case .system(let reason):
            return reason
        case .tooLarge(let limit):
            let size = limit < 1 << 20 ? "\(limit >> 10) KiB" : "\(limit >> 20) MiB"
            return Localized(en: "it is too large, the limit is \(size)", zh: "内容过大，上限为 \(size)").text(in: language)
        case .notUTF8:
            let phrase = Localized(
                en: "it is not UTF-8. Save it as UTF-8, not as GBK or UTF-16 (Notepad's Unicode, PowerShell's >)",
                zh: "编码不是 UTF-8，请另存为 UTF-8；记事本的“Unicode”和 PowerShell 的 > 写出的都是 UTF-16"
            )
            return phrase.text(in: language)
        }
    }
}
