import Basics
package import HTTPTypes

/// The parameters of a query or a small body, parsed as bytes in linear time.
package struct RequestParameters: Sendable {
    /// For the bodies of our own paths.
    package static let maxBodyBytes = 16 << 10
    /// For a body that has the key in it, and so is read before we know who sends it.
    package static let maxUnauthenticatedBodyBytes = 4 << 10
    /// How many parameters a call to WeChat may have; each costs a few hashes, and strangers get that far.
    package static let maxCount = 100
    /// One more is parsed, so that `areTooMany` can tell that the rest has been left out.
    private static let parsingLimit = maxCount + 1
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// In the order in which they were sent, with duplicates.
    package private(set) var pairs: [(name: String, value: String)] = []

    package init() {}

    /// A `+` stays as it is: programs paste Base64 keys into URLs, and no parameter of ours has a space.
    package init(query: ArraySlice<UInt8>) {
        pairs = Form.fields(query, limit: Self.parsingLimit, plusIsSpace: false)
    }

    /// Nil unless the body is a JSON object, with or without a byte order mark.
    package init?(json body: [UInt8]) {
        let json = body.trimmingPrefix(Self.byteOrderMark)
        guard let fields = JSON.fields(json, limit: Self.parsingLimit) else { return nil }
        pairs = fields
    }

    /// The parameters of one of WeChat's GET paths, which takes them from the body of a POST too; the query wins.
    /// - Throws: WeChat's errcode for any other method.
    package init(query: RequestParameters, method: HTTPRequest.Method, body: [UInt8]) throws(Failure) {
        switch method {
        case .get, .head: pairs = query.pairs
        case .post: pairs = query.pairs + Self.pairs(inBodyOfAnyType: body)
        default: throw .weChat(43_001, .wrongMethod(allowed: "GET, POST"))
        }
    }

    /// Whether there are more than `maxCount`, in which case `pairs` may lack some.
    package var areTooMany: Bool { pairs.count > Self.maxCount }

    /// The first value with this name that is not empty.
    package subscript(name: String) -> String? {
        pairs.first { $0.name.hasSameBytes(as: name) && !$0.value.isEmpty }?.value
    }

    /// Like the subscript, but throws 400 if the value is missing or longer than `maxBytes`.
    package func require(_ name: String, maxBytes: Int) throws(Failure) -> String {
        guard let value = self[name], value.utf8.count <= maxBytes else {
            throw Failure(.badRequest, .parameterRequired(name: name, maxBytes: maxBytes))
        }
        return value
    }

    /// Like the subscript, but throws WeChat's errcode if the value is missing.
    package func require(_ name: String, errcode: Int) throws(Failure) -> String {
        guard let value = self[name] else { throw .weChat(errcode, .parameterRequired(name: name)) }
        return value
    }

    /// A whole number from 1 to `max`, or nil if it is missing; throws 400 for anything else.
    package func number(_ name: String, max: Int) throws(Failure) -> Int? {
        guard let found = self[name] else { return nil }
        guard let number = Int(found), (1...max).contains(number) else {
            throw Failure(.badRequest, .badNumber(name: name, found: found, max: max))
        }
        return number
    }

    /// The case that the value names, or nil if it is missing; throws 400 for anything else.
    package func choice<Choice>(_ name: String, of type: Choice.Type) throws(Failure) -> Choice?
    where Choice: RawRepresentable<String> & CaseIterable {
        guard let found = self[name]?.printable() else { return nil }
        guard let choice = Choice(rawValue: found) else {
            throw Failure(.badRequest, .badChoice(name: name, found: found, allowed: type.allCases.map(\.rawValue)))
        }
        return choice
    }

    /// Whether the value is `true`; throws 400 unless it is that, `false` or missing.
    package func flag(_ name: String) throws(Failure) -> Bool {
        enum Flag: String, CaseIterable {
            case `true`, `false`
        }
        return try choice(name, of: Flag.self) == .true
    }

    /// Throws 400 for a name that is unknown or repeated; ignoring it would answer a question that was not asked.
    package func check(against known: [String]) throws(Failure) {
        for (index, pair) in pairs.enumerated() {
            guard known.contains(where: pair.name.hasSameBytes) else {
                let name = pair.name.printable(limit: 20)
                let suggestion = Suggestion.closest(to: name, among: known)
                throw Failure(.badRequest, .unknownParameter(name: name, suggestion: suggestion, known: known))
            }
            if pairs[..<index].contains(where: { $0.name == pair.name }) {
                throw Failure(.badRequest, .notOnce(name: pair.name))
            }
        }
    }

    /// Goes by the looks of the body, not by its type: curl labels JSON as a form, and WeChat accepts that.
    private static func pairs(inBodyOfAnyType body: [UInt8]) -> [(name: String, value: String)] {
        if body.starts(with: "--".utf8) { return MultipartForm.fields(in: body) }
        if let json = RequestParameters(json: body) { return json.pairs }
        return Form.fields(body[...], limit: parsingLimit).map { name, value in (name, value.trimmed) }
    }
}
