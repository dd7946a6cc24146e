import Basics
import HTTPTypes
import HummingbirdCore
import KeeperMessages
import NIOCore

/// The parameters of a query or a small body, parsed as bytes in linear time.
struct Fields: Sendable {
    static let maxBodyBytes = 16 << 10
    /// For the drop-in paths, where the key is in the body.
    static let maxKeylessBodyBytes = 4 << 10
    private static let maxCount = 32

    var pairs: [(name: String, value: String)] = []

    /// A `+` stays as it is: programs paste Base64 keys into URLs, and no parameter of ours has a space.
    init(query: String) { pairs = Form.fields(query.utf8, limit: Self.maxCount, plusIsSpace: false) }

    /// Nil unless the body is a JSON object, with or without a byte order mark.
    init?(json body: [UInt8]) {
        guard let fields = JSON.fields(body.dropFirst(body.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)) else {
            return nil
        }
        pairs = fields
    }

    /// JSON, a form or `multipart/form-data`, by its looks: curl labels JSON as a form, and WeChat accepts that.
    init(guessing body: [UInt8]) {
        guard body.starts(with: "--".utf8) else {
            pairs = Fields(json: body)?.pairs ?? Form.fields(body, limit: Self.maxCount).map { ($0, $1.trimmed) }
            return
        }
        // Each of our values is one line: the first after the empty line that ends a part's headers.
        var (name, isValueNext) = (String?.none, false)
        for line in body.split(separator: UInt8(ascii: "\n"), maxSplits: 100, omittingEmptySubsequences: false) {
            if isValueNext, let name = name.take() {
                pairs.append((name, String(utf8: line).trimmed))
            } else if String(utf8: line.prefix(20)).matches("content-disposition:") {
                let options = line.split(separator: UInt8(ascii: ";"), maxSplits: 4).map { $0.drop { $0 <= 0x20 } }
                let option = options.first { $0.starts(with: "name=".utf8) }?.dropFirst(5).prefix(64)
                name = option.map { String(utf8: $0.filter(\.isUnreserved)) }
            }
            isValueNext = line.count <= 1
        }
    }

    /// The first value with this name that is not empty.
    subscript(name: String) -> String? { pairs.first { $0.name.hasSameBytes(as: name) && !$0.value.isEmpty }?.value }

    /// Like the subscript, but throws 400 if the value is missing or longer than `maxBytes`.
    func require(_ name: String, maxBytes: Int) throws(Failure) -> String {
        if let value = self[name], value.utf8.count <= maxBytes { return value }
        throw Failure(.badRequest, .parameterRequired(name: name, maxBytes: maxBytes))
    }

    /// Throws 400 for a name that is unknown or repeated; ignoring it would answer a question that was not asked.
    func check(against known: [String]) throws(Failure) {
        var seen: Set<String> = []
        for name in pairs.map({ $0.name.printable(limit: 20) }) {
            guard known.contains(name) else {
                let suggestion = Suggestion.closest(to: name, among: known)
                throw Failure(.badRequest, .unknownParameter(name: name, suggestion: suggestion, known: known))
            }
            guard seen.insert(name).inserted else { throw .notOnce(name) }
        }
    }
}

extension Request {
    /// The whole body; throws 413 if it has more than `limit` bytes, and 415 if it is compressed.
    func boundedBody(limit: Int = Fields.maxBodyBytes) async throws(Failure) -> [UInt8] {
        guard headers[.contentEncoding]?.matches("identity") != false else {
            throw .unsupported("Content-Encoding", .unsupportedMediaType)
        }
        guard Int(headers[.contentLength] ?? "0") ?? .max <= limit, let bytes = try? await body.collect(upTo: limit)
        else {
            throw Failure(.contentTooLarge, .bodyTooLarge(maxBytes: limit))
        }
        return Array(buffer: bytes)
    }

    /// The members of a JSON body, which may be left out; throws 400 for anything else, or for a member not in `known`.
    func jsonFields(_ known: [String]) async throws(Failure) -> Fields {
        let body = try await boundedBody()
        guard let fields = body.isEmpty ? Fields(query: "") : Fields(json: body) else {
            throw Failure(.badRequest, .jsonRequired(members: known))
        }
        try fields.check(against: known)
        return fields
    }
}
