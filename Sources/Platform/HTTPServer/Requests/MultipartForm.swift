import Basics

/// A minimal `multipart/form-data` parser for reading an appid and a secret.
///
/// PHP's curl uses this format when it posts an array.
enum MultipartForm {
    private static let maxLines = 100
    private static let maxNameBytes = 64
    private static let dispositionHeader = "content-disposition:"

    /// Returns the named parts, with only the first line of each as its value.
    static func fields(in body: [UInt8]) -> [(name: String, value: String)] {
        var fields: [(name: String, value: String)] = []
        var partName: String?
        var followsEmptyLine = false
        for line in body.split(separator: UInt8(ascii: "\n"), maxSplits: maxLines, omittingEmptySubsequences: false) {
            if followsEmptyLine, let name = partName {
                fields.append((name, String(utf8: line).trimmed))
                partName = nil
            } else if String(utf8: line.prefix(dispositionHeader.utf8.count)).equalsIgnoringCase(dispositionHeader) {
                partName = name(inDisposition: line)
            }
            // An empty line still has its carriage return.
            followsEmptyLine = line.count <= 1
        }
        return fields
    }

    /// Extracts `appid` from `Content-Disposition: form-data; name="appid"`.
    private static func name(inDisposition line: ArraySlice<UInt8>) -> String? {
        let prefix = "name=".utf8
        let options = line.split(separator: UInt8(ascii: ";"), maxSplits: 4).map { $0.drop(while: \.isSpaceOrControl) }
        guard let option = options.first(where: { $0.starts(with: prefix) }) else { return nil }
        let quoted = option.dropFirst(prefix.count).prefix(maxNameBytes)
        return String(utf8: quoted.filter(\.isUnreserved))
    }
}
