import Basics
package import HTTPTypes
import KeeperConfiguration

/// The parameters of a query or a small body, parsed as bytes in linear time.
package struct RequestParameters: Sendable {
    /// The limit for request bodies on our own paths.
    package static let maxBodyBytes = 16 << 10
    /// The limit for a body that contains the key, and so has to be read before authentication.
    package static let maxUnauthenticatedBodyBytes = 4 << 10
    /// The maximum number of parameters in a call to WeChat.
    ///
    /// Each one costs a few hashes, even for an unauthenticated caller.
    package static let maxCount = 100
    /// Parsing one extra parameter lets `exceedsLimit` detect that the rest was skipped.
    private static let parsingLimit = maxCount + 1
    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// The parameters in the order in which they were sent, including duplicates.
    package private(set) var pairs: [(name: String, value: String)] = []
    /// Each of the `pairs` as it was sent, if they come from a query alone.
    package private(set) var encodedFields: [ArraySlice<UInt8>] = []

    package init() {}

    /// Parses a query, leaving `+` unchanged.
    ///
    /// Programs paste Base64 keys into URLs, and none of our values has a space.
    package init(query: ArraySlice<UInt8>) {
        encodedFields = Form.split(query, limit: Self.parsingLimit)
        pairs = encodedFields.map { Form.decode(field: $0, plusIsSpace: false) }
    }

    /// Parses a JSON object with an optional byte order mark, or returns nil for anything else.
    package init?(json body: [UInt8]) {
        let json = body.trimmingPrefix(Self.byteOrderMark)
        guard let fields = JSON.fields(json, limit: Self.parsingLimit) else { return nil }
        pairs = fields
    }

    /// Collects the parameters for one of WeChat's GET paths, which also accept them in the body of a POST.
    ///
    /// The query takes precedence over the body.
    /// - Throws: WeChat's errcode 43001 for any method other than GET, HEAD or POST.
    package init(query: RequestParameters, method: HTTPRequest.Method, body: [UInt8]) throws(APIError) {
        switch method {
        case .get, .head: pairs = query.pairs
        case .post: pairs = query.pairs + Self.pairs(inBodyOfAnyType: body)
        default: throw .weChat(43_001, .wrongMethod(allowed: "GET, POST"))
        }
    }

    /// Whether there are more than `maxCount` parameters, in which case `pairs` may be incomplete.
    package var exceedsLimit: Bool { pairs.count > Self.maxCount }

    /// The first non-empty value with this name.
    package subscript(name: String) -> String? {
        pairs.first { $0.name.hasSameBytes(as: name) && !$0.value.isEmpty }?.value
    }

    /// Whether the parameter is present, with or without a value.
    package func contains(_ name: String) -> Bool {
        pairs.contains { $0.name.hasSameBytes(as: name) }
    }

    /// Like the subscript, but throws 400 if the value is missing or longer than `maxBytes`.
    package func require(_ name: String, maxBytes: Int) throws(APIError) -> String {
        guard let value = self[name], value.utf8.count <= maxBytes else {
            throw APIError(.badRequest, .parameterRequired(name: name, maxBytes: maxBytes))
        }
        return value
    }

    /// Like the subscript, but throws WeChat's errcode if the value is missing.
    package func require(_ name: String, errcode: Int) throws(APIError) -> String {
        guard let value = self[name] else { throw .weChat(errcode, .parameterRequired(name: name)) }
        return value
    }

    /// Returns an integer from 1 to `max`, or nil if the parameter is missing.
    ///
    /// - Throws: 400 if the value is invalid.
    package func number(_ name: String, max: Int) throws(APIError) -> Int? {
        guard let found = self[name] else { return nil }
        guard let number = Int(found), (1...max).contains(number) else {
            throw APIError(.badRequest, .badNumber(name: name, found: Self.safeToQuote(found), max: max))
        }
        return number
    }

    /// Returns the matching case, or nil if the parameter is missing.
    ///
    /// - Throws: 400 if the value is invalid.
    package func choice<Choice>(_ name: String, of type: Choice.Type) throws(APIError) -> Choice?
    where Choice: RawRepresentable<String> & CaseIterable {
        guard let found = self[name]?.printable() else { return nil }
        guard let choice = Choice(rawValue: found) else {
            let allowed = type.allCases.map(\.rawValue)
            throw APIError(.badRequest, .badChoice(name: name, found: Self.safeToQuote(found), allowed: allowed))
        }
        return choice
    }

    /// Returns a Boolean parameter, or false if it is missing.
    ///
    /// - Throws: 400 if the value is not `true` or `false`.
    package func flag(_ name: String) throws(APIError) -> Bool {
        enum Flag: String, CaseIterable {
            case `true`, `false`
        }
        return try choice(name, of: Flag.self) == .true
    }

    /// Throws 400 for an unknown or repeated name, because ignoring it would silently change the request's meaning.
    package func check(against known: [String]) throws(APIError) {
        for (index, pair) in pairs.enumerated() {
            guard known.contains(where: pair.name.hasSameBytes) else {
                let name = Self.safeToQuote(pair.name)
                let suggestion = Suggestion.closest(to: name, among: known)
                throw APIError(.badRequest, .unknownParameter(name: name, suggestion: suggestion, known: known))
            }
            if pairs[..<index].contains(where: { $0.name == pair.name }) {
                throw APIError(.badRequest, .wrongParameterCount(name: pair.name))
            }
        }
    }

    /// Masks text that could be a misplaced key, because the console shows our errors.
    private static func safeToQuote(_ text: String) -> String {
        text.utf8.count < Client.minKeyBytes ? text : "***"
    }

    /// Detects the format from the body itself, since curl labels JSON as a form and WeChat accepts that.
    private static func pairs(inBodyOfAnyType body: [UInt8]) -> [(name: String, value: String)] {
        if body.starts(with: "--".utf8) { return MultipartForm.fields(in: body) }
        if let json = RequestParameters(json: body) { return json.pairs }
        return Form.fields(body[...], limit: parsingLimit).map { name, value in (name, value.trimmed) }
    }
}
