import Basics

extension YAML {
    /// This mapping serialized as YAML, with a blank line between sections.
    var fileText: String {
        let sections = (entries ?? []).map { Self.lines(of: $0).joined(separator: "\n") }
        return sections.joined(separator: "\n\n")
    }

    /// The value of a key in this mapping.
    ///
    /// The setter updates or appends the key. If this value is not a mapping, it is replaced with one.
    subscript(key: String) -> YAML? {
        get { entries?.first { $0.key == key }?.value }
        set {
            var entries = entries ?? []
            let index = entries.firstIndex { $0.key == key } ?? entries.endIndex
            entries.removeAll { $0.key == key }
            if let newValue {
                entries.insert(Entry(key: key, value: newValue), at: index)
            }
            content = .mapping(entries)
        }
    }

    /// This value serialized as YAML.
    var lines: [String] {
        switch content {
        case .null:
            return ["null"]
        case .text(let text):
            return [Self.scalar(text)]
        case .list(let items):
            return items.isEmpty ? ["[]"] : items.flatMap { Self.indent($0.lines, first: "- ") }
        case .mapping(let entries):
            return entries.isEmpty ? ["{}"] : entries.flatMap(Self.lines(of:))
        }
    }

    private static func lines(of entry: Entry) -> [String] {
        let key = scalar(entry.key)
        let value = entry.value
        let isBlock = value.items?.isEmpty == false || value.entries?.isEmpty == false
        return isBlock ? ["\(key):"] + indent(value.lines, first: "  ") : ["\(key): \(value.lines[0])"]
    }

    private static func indent(_ lines: [String], first: String) -> [String] {
        lines.enumerated().map { index, line in (index == 0 ? first : "  ") + line }
    }

    /// Quotes everything but simple names.
    ///
    /// JSON quoting is also valid in YAML.
    private static func scalar(_ text: String) -> String {
        let isPlain = text.isName(punctuation: "._-/") && !text.hasPrefix("-") && text.lowercased() != "null"
        return isPlain ? text : JSON.quoted(text)
    }
}
