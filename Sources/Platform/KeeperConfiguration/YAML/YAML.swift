/// A node of a YAML document, with its line number.
struct YAML {
    enum Content {
        case null
        case text(String)
        case list([YAML])
        /// The entries in file order, including duplicate keys.
        case mapping([Entry])
    }

    struct Entry {
        let key: String
        let value: YAML
    }

    var content: Content
    /// The 1-based line number.
    ///
    /// For a value in a mapping, this is the line of its key.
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
