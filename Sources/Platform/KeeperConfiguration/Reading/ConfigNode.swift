import Basics

/// A location in the configuration, such as `apps[1].api`, and the value that is written there.
///
/// This file navigates between locations, and the extensions next to it read their values. Those return nil if a value
/// is omitted or invalid, and record any error in the `Reader`.
///
/// There is no schema. A key becomes known when `key(_:)` reads it, and all other keys are reported as unknown. So
/// **read a key before you branch**, or on every branch. A key that is read only behind a `guard` or an `&&` would be
/// reported as unknown whenever that branch is skipped. If a key does not apply, read it anyway and call `forbid`,
/// which tells the operator what setting it depends on.
///
/// | The key is    | `isPresent` | `hasValue` | An error with              |
/// |---------------|-------------|------------|----------------------------|
/// | omitted       | no          | no         | `required`                 |
/// | blank: `key:` | yes         | no         | `required` and `notBlank`  |
/// | `key: value`  | yes         | yes        | `forbid`                   |
struct ConfigNode {
    let reader: Reader
    /// The path of the file or the name of the variable that the value comes from.
    var source: String
    /// Nil if the key is omitted.
    var yaml: YAML?
    /// The line of the key, or of its section if the key is omitted.
    var line: Int?
    /// A path such as `apps[1].api`, or empty for the root.
    var keyPath = ""
    /// The key path without indices, such as `apps[].api`.
    var pattern = ""
    /// Whether omitting this value or leaving it blank is an error.
    var isRequired = false
    /// The environment variable that can override this key.
    var variableName: String?

    /// Whether the key appears, even with nothing after its colon.
    var isPresent: Bool { yaml != nil }
    /// Whether the key appears and has a value.
    var hasValue: Bool { yaml?.isNull == false }
    var isList: Bool { yaml?.items != nil }
    var isMapping: Bool { yaml?.entries != nil }
    /// Whether the value comes from the overriding environment variable.
    var isFromVariable: Bool { source == variableName }
    /// The text before `${NAME}` substitution, or nil for a list, a mapping or a missing value.
    var written: String? { yaml?.text }

    // MARK: Required values

    /// The same value, marked as required.
    var required: ConfigNode { required(if: true) }

    /// The same value, marked so that it can be omitted but not left blank.
    ///
    /// A blank value would otherwise silently lift a restriction.
    var notBlank: ConfigNode { required(if: isPresent) }

    func required(if condition: Bool) -> ConfigNode {
        var copy = self
        copy.isRequired = isRequired || condition
        return copy
    }

    // MARK: Keys

    /// Marks a key as known in this section and returns its value, recording an error if the section is not a mapping.
    func key(_ key: String) -> ConfigNode {
        if !reader.knownKeys[pattern, default: []].contains(key) {
            reader.knownKeys[pattern, default: []].append(key)
        }
        if hasValue && !isMapping {
            reject(allowed: .mapping)
        }

        let entry = yaml?.entries?.first { $0.key == key }
        return child(key, entry?.value)
    }

    /// Like `key(_:)`, but returns the value of the variable `name` if that is set and not empty.
    func key(_ key: String, or name: String?) -> ConfigNode {
        var value = self.key(key)
        guard let name else { return value }

        let variable = value.variable(name)
        if variable.hasValue { return variable }

        value.variableName = name
        return value
    }

    /// Reads an environment variable.
    ///
    /// Any problems are reported under this key path.
    func variable(_ name: String) -> ConfigNode {
        let text = reader.variable(name)?.trimmed ?? ""
        let yaml = text.isEmpty ? nil : YAML(content: .text(text))
        return ConfigNode(
            reader: reader,
            source: name,
            yaml: yaml,
            keyPath: keyPath,
            pattern: pattern,
            variableName: name
        )
    }

    /// Returns the value for a key in this section, without marking the key as known.
    func child(_ key: String, _ yaml: YAML?) -> ConfigNode {
        let step = keyPath.isEmpty ? key : "." + key
        return ConfigNode(
            reader: reader,
            source: source,
            yaml: yaml,
            line: yaml?.line ?? line,
            keyPath: keyPath + step,
            pattern: pattern + step
        )
    }

    // MARK: Lists

    /// Returns the items of a list, or no items if it is omitted or invalid.
    ///
    /// If omitting the list means "any", pass `mayBeEmpty: false`, because an empty or blank list would read as "none".
    func list(maxCount: Int = 100, mayBeEmpty: Bool = true) -> [ConfigNode] {
        let minCount = mayBeEmpty ? 0 : 1
        let allowedCount = minCount...maxCount
        if let items = yaml?.items, allowedCount.contains(items.count) {
            return items.enumerated().map { index, yaml in item(at: index, yaml) }
        }

        let isError = mayBeEmpty ? hasValue : isPresent
        if isError {
            reject(allowed: .list(count: allowedCount))
        }
        return []
    }

    /// Returns the value for an item in this list.
    ///
    /// A blank item is an error.
    func item(at index: Int, _ yaml: YAML?) -> ConfigNode {
        ConfigNode(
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
