/// The encrypted part of a stored row, where each request is counted once by key and once by hour.
enum UsageLabel: Hashable {
    case key(UsageKey)
    case hour(Int)

    var fields: [String] {
        switch self {
        case .key(let key): ["key", key.client, key.app, key.path]
        case .hour(let hour): ["hour", String(hour)]
        }
    }

    /// Parses the stored fields, or returns nil for a kind of row added by a later version.
    init?(fields: [String]) {
        if fields.count >= 4, fields[0] == "key" {
            self = .key(UsageKey(client: fields[1], app: fields[2], path: fields[3]))
        } else if fields.count >= 2, fields[0] == "hour", let hour = Int(fields[1]) {
            self = .hour(hour)
        } else {
            return nil
        }
    }

    /// The context in which a label is encrypted, so that it cannot be moved to another row or day.
    static func context(id: String, day: BeijingDay) -> String { "usage \(day.number) \(id)" }
}
