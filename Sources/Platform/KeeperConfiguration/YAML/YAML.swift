/// A part of a YAML document, with its line.
struct YAML {
    enum Content {
        case null
        case text(String)
        case list([YAML])
        /// The entries in the order of the file, repeated keys included.
        case mapping([Entry])
    }

    struct Entry {
        let key: String
        let value: YAML
    }

    var content: Content
    /// Counts from 1; the value of a key has the line of that key.
    var line: Int?

    var isNull: Bool {
        guard case .null = content else { return false }
        return true
    }

    var text: String? {
        guard case .text(let text) = content else { return nil }
        return text
    }

    var items: [YAML]? {
        guard case .list(let items) = content else { return nil }
        return items
    }

    var entries: [Entry]? {
        guard case .mapping(let entries) = content else { return nil }
        return entries
    }
}
