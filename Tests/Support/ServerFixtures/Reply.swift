import Basics

/// An HTTP response received by a test client.
struct Reply: Sendable {
    let statusLine: String
    /// The header lines, in the form `Name: value`.
    let headers: [String]
    var body = ""

    /// Removes and returns the first response in `bytes`, or returns nil if it is incomplete.
    ///
    /// A response without a `Content-Length` is assumed to have no body.
    static func take(from bytes: inout ArraySlice<UInt8>, hasBody: Bool = true) -> Reply? {
        guard let emptyLine = bytes.firstRange(of: Array("\r\n\r\n".utf8)) else { return nil }
        let head = bytes[..<emptyLine.lowerBound]
        let lines = head.split(separator: UInt8(ascii: "\n")).map { String(utf8: $0).trimmed }
        var reply = Reply(statusLine: lines[0], headers: Array(lines.dropFirst()))

        let contentLength = reply.header("Content-Length").flatMap { Int($0) } ?? 0
        let length = hasBody ? contentLength : 0
        let rest = bytes[emptyLine.upperBound...]
        guard rest.count >= length else { return nil }
        reply.body = String(utf8: rest.prefix(length))
        bytes = rest.dropFirst(length)
        return reply
    }

    var status: Int { Int(statusLine.split(separator: " ")[1]) ?? 0 }
    var errcode: Int? { self["errcode"].flatMap { Int($0) } }
    var errmsg: String { self["errmsg"] ?? "" }
    var text: String { ([statusLine] + headers + [body]).joined(separator: "\n") }

    /// Returns a top-level field from the JSON body as a string.
    subscript(name: String) -> String? {
        JSON.fields(body.utf8)?.first { $0.name == name }?.value
    }

    func header(_ name: String) -> String? {
        let prefix = name.lowercased() + ":"
        let line = headers.first { $0.lowercased().hasPrefix(prefix) }
        return line?.dropFirst(prefix.count).trimmed
    }
}
