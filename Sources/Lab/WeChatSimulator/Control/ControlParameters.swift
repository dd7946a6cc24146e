/// The error for a rejected control request.
struct ControlError: Error {
    var httpStatus = 400
    let message: String
}

/// The query and the JSON body of a control request, all as text.
///
/// The body overrides the query.
struct ControlParameters {
    /// A JSON string, integer, Boolean or list of strings, converted to the form that it would have in a query.
    private struct BodyValue: Decodable {
        let text: String

        init(from decoder: any Decoder) throws {
            if let number = try? Int(from: decoder) {
                text = String(number)
            } else if let flag = try? Bool(from: decoder) {
                text = String(flag)
            } else if let string = try? String(from: decoder) {
                text = string
            } else {
                text = try [String](from: decoder).joined(separator: ",")
            }
        }
    }

    private var values: [String: String]

    init(_ request: SimulatedRequest) throws(ControlError) {
        values = request.query
        if request.body.isEmpty { return }

        guard let body = request.decodeBody(as: [String: BodyValue?].self) else {
            throw ControlError(message: "the body must be a JSON object of strings, integers, Booleans or lists")
        }
        for case (let name, let value?) in body {
            values[name] = value.text
        }
    }

    subscript(name: String) -> String? { values[name] }

    /// Whether `value` matches the filter with this name.
    ///
    /// An omitted filter matches everything.
    func matches(_ name: String, _ value: String?) -> Bool {
        values[name] == nil || values[name] == value
    }

    /// Throws if there is any other parameter, so that typos do not go unnoticed.
    func allowOnly(_ names: [String]) throws(ControlError) {
        for name in values.keys where !names.contains(name) {
            throw ControlError(message: "unknown parameter \(name); expected \(names.joined(separator: ", "))")
        }
    }

    func required(_ name: String) throws(ControlError) -> String {
        guard let value = values[name], !value.isEmpty else {
            throw ControlError(message: "\(name) is missing")
        }
        return value
    }

    func number(_ name: String, in range: ClosedRange<Int> = 0...2_000_000_000) throws(ControlError) -> Int? {
        guard let text = values[name] else { return nil }
        guard let number = Int(text), range.contains(number) else {
            throw ControlError(message: "\(name) is \(text); expected \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    func flag(_ name: String) throws(ControlError) -> Bool? {
        try choice(name, among: [true, false], by: \.description)
    }

    func choice<Choice: CaseIterable & RawRepresentable<String>>(
        _ name: String,
        of type: Choice.Type
    ) throws(ControlError) -> Choice? {
        try choice(name, among: Array(Choice.allCases), by: \.rawValue)
    }

    func choice<Choice>(
        _ name: String,
        among choices: [Choice],
        by label: (Choice) -> String
    ) throws(ControlError) -> Choice? {
        guard let text = values[name] else { return nil }
        guard let chosen = choices.first(where: { label($0) == text }) else {
            let labels = choices.map(label).joined(separator: ", ")
            throw ControlError(message: "\(name) is \(text); expected \(labels)")
        }
        return chosen
    }
}
