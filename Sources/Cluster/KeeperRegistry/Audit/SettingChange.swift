import Basics
import KeeperConfiguration
import KeeperCore

/// The old and the new value of one setting, for the audit trail.
///
/// The values are text of at most `Excerpt.maxBytes`, and never contain a secret.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package struct SettingChange: Equatable, Codable, Sendable {
    /// The setting's path, such as `limits.calls` or `callback.subscribers.bot.url`.
    package let name: String
    /// Nil if the setting was not set, or if its value is secret.
    package var old: String?
    package var new: String?
    /// True if the change is in a secret, which `old` and `new` do not show, and otherwise nil.
    package var secret: Bool?
}

extension SettingChange {
    /// Each setting's items by its path.
    ///
    /// A scalar has one.
    private typealias Values = [String: [String]]

    /// Lists the differences between two versions of an app or a client, either of which may be missing.
    static func all(from old: RegistryEntry?, to new: RegistryEntry?) -> [SettingChange] {
        let (oldShown, newShown) = (values(of: old, withSecrets: false), values(of: new, withSecrets: false))
        let (oldWhole, newWhole) = (values(of: old, withSecrets: true), values(of: new, withSecrets: true))

        return Set(oldWhole.keys).union(newWhole.keys).sorted().compactMap { name in
            guard oldWhole[name] != newWhole[name] else { return nil }
            if oldShown[name] != newShown[name] {
                return SettingChange(name: name, from: oldShown[name], to: newShown[name])
            }
            // A subscriber has the app's keys unless it is given its own, and a client's key comes and goes with it.
            let isInherited = name.hasPrefix("callback.subscribers.") && newShown[name] == nil
            let isImplied = name == "key" && (old == nil || new == nil)
            return isInherited || isImplied ? nil : SettingChange(name: name, secret: true)
        }
    }

    private init(name: String, from old: [String]?, to new: [String]?) {
        self.name = name
        // Cutting long lists at the end could hide their difference, so leave out what they have in common.
        let isLong = [old, new].contains { Self.text(of: $0 ?? []).utf8.count > Excerpt.maxBytes }
        let common = isLong ? Set(old ?? []).intersection(new ?? []) : []

        func shortened(_ items: [String]) -> String {
            let text = Self.text(of: (common.isEmpty ? [] : ["…"]) + items.filter { !common.contains($0) })
            return text.utf8.count > Excerpt.maxBytes ? Excerpt(text).text + "…" : text
        }
        self.old = old.map(shortened)
        self.new = new.map(shortened)
    }

    private static func text(of items: [String]) -> String {
        items.isEmpty ? "[]" : items.joined(separator: ", ")
    }

    private static func values(of entry: RegistryEntry?, withSecrets: Bool) -> Values {
        var values = Values()
        switch entry?.content {
        case .app(let app):
            add(app.settings(withSecrets: withSecrets), at: [], to: &values)
        case .client(let client):
            add(client.settings, at: [], to: &values)
            values["key"] = withSecrets ? client.keys.map(\.digest.hex) : nil
        default:
            break
        }
        return values
    }

    private static func add(_ value: JSONValue, at path: [String], to values: inout Values) {
        switch value {
        case .null:
            break
        case .text(let text):
            values[path.joined(separator: ".")] = [text]
        case .mapping(let members):
            for (name, member) in members where name != "id" && name != "appid" {
                add(member, at: path + [name], to: &values)
            }
        case .list(let items):
            let texts = items.compactMap(\.string)
            // An empty list is the default, except for `apps`.
            if !texts.isEmpty || path == ["apps"] {
                values[path.joined(separator: ".")] = texts
            }
            for (index, item) in items.enumerated() where item.string == nil {
                add(item, at: path + [item.members["id"]?.string ?? "\(index)"], to: &values)
            }
        }
    }
}
