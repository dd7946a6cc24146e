import Basics

/// A place in the configuration, such as `apps[1].api`, and whatever is written there.
///
/// This file leads from one place to the next, and the extensions beside it read what is there. They return nil if the
/// value is left out or wrong, and record the mistake in the `Reader`.
///
/// There is no list of the allowed keys: a key is known once `key(_:)` has asked for it, and all others are reported
/// as unknown. So **ask for a key before you branch**, or on every branch. One that is only asked for behind a `guard`
/// or an `&&` would be called unknown whenever that branch is not taken. Where a key does not apply, ask for it all the
/// same and call `forbid`, which tells the operator what it needs.
///
/// | The key is    | `isPresent` | `isGiven` | A mistake after            |
/// |---------------|-------------|-----------|----------------------------|
/// | left out      | no          | no        | `required`                 |
/// | blank: `key:` | yes         | no        | `required` and `notBlank`  |
/// | `key: value`  | yes         | yes       | `forbid`                   |
struct Value {
    let reader: Reader
    /// The path of the file, or the name of the variable, that the value comes from.
    var source: String
    /// Nil if the key is left out.
    var yaml: YAML?
    /// The line of the key or, if that is left out, of its section.
    var line: Int?
    /// Such as `apps[1].api`; empty for the root.
    var keyPath = ""
    /// The key path without indices, such as `apps[].api`.
    var pattern = ""
    /// Whether it is a mistake to leave this value out or blank.
    var isRequired = false
    /// The variable that can stand in for this key.
    var variableName: String?

    /// Whether the key is written, even with nothing after its colon.
    var isPresent: Bool { yaml != nil }
    /// Whether the key is written and has a value.
    var isGiven: Bool { yaml?.isNull == false }
    var isList: Bool { yaml?.items != nil }
    var isMapping: Bool { yaml?.entries != nil }
    /// Whether a variable has stood in for the key; only then is its name also the `source`.
    var isFromVariable: Bool { source == variableName }
    /// The text before `${NAME}` is replaced; nil for a list, a mapping or nothing.
    var written: String? { yaml?.text }

    // MARK: Required values

    /// The same value, which must be given.
    var required: Value { required(if: true) }

    /// The same value, which may be left out but not left blank: that would silently lift a restriction.
    var notBlank: Value { required(if: isPresent) }

    func required(if condition: Bool) -> Value {
        var copy = self
        copy.isRequired = isRequired || condition
        return copy
    }

    // MARK: Keys

    /// Makes a key known in this section, and returns its value; it is a mistake if the section is not a mapping.
    func key(_ key: String) -> Value {
        if !reader.knownKeys[pattern, default: []].contains(key) {
            reader.knownKeys[pattern, default: []].append(key)
        }
        if isGiven && !isMapping {
            reject(allowed: .mapping)
        }

        let entry = yaml?.entries?.first { $0.key == key }
        return child(key, entry?.value)
    }

    /// Like `key(_:)`, but returns the value of the variable `name` if that is set and not empty.
    func key(_ key: String, or name: String?) -> Value {
        var value = self.key(key)
        guard let name else { return value }

        let variable = value.variable(name)
        if variable.isGiven { return variable }

        value.variableName = name
        return value
    }

    /// The value of a variable, to be reported under this key path.
    func variable(_ name: String) -> Value {
        let text = reader.variable(name)?.trimmed ?? ""
        let yaml = text.isEmpty ? nil : YAML(content: .text(text))
        return Value(reader: reader, source: name, yaml: yaml, keyPath: keyPath, pattern: pattern, variableName: name)
    }

    /// The place of a key in this section, without making the key known.
    func child(_ key: String, _ yaml: YAML?) -> Value {
        let step = keyPath.isEmpty ? key : "." + key
        return Value(
            reader: reader,
            source: source,
            yaml: yaml,
            line: yaml?.line ?? line,
            keyPath: keyPath + step,
            pattern: pattern + step
        )
    }

    // MARK: Lists

    /// The items of a list; none if it is left out or wrong.
    ///
    /// Where leaving a list out means "any", pass `mayBeEmpty: false`: an empty or blank list would look like "none".
    func list(maxCount: Int = 100, mayBeEmpty: Bool = true) -> [Value] {
        let minCount = mayBeEmpty ? 0 : 1
        let allowedCount = minCount...maxCount
        if let items = yaml?.items, allowedCount.contains(items.count) {
            return items.enumerated().map { index, yaml in item(at: index, yaml) }
        }

        let isMistake = mayBeEmpty ? isGiven : isPresent
        if isMistake {
            reject(allowed: .list(count: allowedCount))
        }
        return []
    }

    /// The place of an item in this list; an item may not be blank.
    func item(at index: Int, _ yaml: YAML?) -> Value {
        Value(
            reader: reader,
            source: source,
            yaml: yaml,
            line: yaml?.line,
            keyPath: "\(keyPath)[\(index)]",
            pattern: pattern + "[]",
            isRequired: true
        )
    }
}
