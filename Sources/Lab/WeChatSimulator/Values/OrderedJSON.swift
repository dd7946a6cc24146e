import Basics

/// A JSON object that preserves field order, to match WeChat's responses.
///
/// A value is a string, a number, a Boolean, another object or a list of these. Fields with a nil value are omitted.
struct OrderedJSON: ExpressibleByDictionaryLiteral, CustomStringConvertible, Sendable {
    struct Field {
        let name: String
        /// The value as JSON text.
        let json: String
    }

    static let success: Self = ["errcode": 0, "errmsg": "ok"]

    var fields: [Field] = []

    init(dictionaryLiteral elements: (String, Any?)...) {
        for (name, value) in elements {
            append(name, value)
        }
    }

    init(_ dictionary: [String: some Sendable]) {
        for (name, value) in dictionary {
            append(name, value)
        }
    }

    /// The object as JSON text.
    var description: String {
        let members = fields.map { JSON.quoted($0.name) + ":" + $0.json }
        return "{" + members.joined(separator: ",") + "}"
    }

    mutating func append(_ name: String, _ value: Any?) {
        guard let value else { return }
        fields.append(Field(name: name, json: Self.json(of: value)))
    }

    func adding(_ other: Self) -> Self {
        var sum = self
        sum.fields += other.fields
        return sum
    }

    private static func json(of value: Any) -> String {
        switch value {
        case let string as String: JSON.quoted(string)
        case let list as [Any]: "[" + list.map(json).joined(separator: ",") + "]"
        default: "\(value)"
        }
    }
}
