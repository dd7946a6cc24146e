import Basics
package import KeeperCore

/// Settings from the API go through the same code as those in the file; `Reader.isFromAPI` marks where they differ.
extension Setting {
    private static let allowedGrace = Duration.zero ... .seconds(30 * 86_400)

    // MARK: Checking a change

    /// Throws every mistake in these settings, for an app that is to join or replace one of the directory's.
    /// - Parameter patch: what has made these settings.
    package func check(asApp id: AppID, after patch: Setting, in directory: Directory) throws(ConfigurationError) {
        let section = section(named: id.rawValue, in: "appid")
        section.reader.subscriberNetworks = directory.configuration.node.subscriberNetworks
        for other in directory.configuration.apps where other.id != id {
            for mirror in other.mirrors {
                section.reader.uniqueValues[.init(text: mirror.name, group: .mirrorKeys)] = "apps[\(other.id)].publish"
            }
        }

        _ = App(section, takesVariables: false, hasRedis: directory.configuration.cluster != nil)
        try Self.finish(section, after: patch)
    }

    /// Throws every mistake in these settings, for a client that is to join or replace one of the directory's.
    /// - Parameter patch: what has made these settings.
    package func check(asClient id: String, after patch: Setting, in directory: Directory) throws(ConfigurationError) {
        // An app that has been removed may stay in the lists that already have it.
        let listedBefore = directory.client(id: id)?.apps ?? []

        let section = section(named: id, in: "id")
        _ = Client(section) { directory.app(id: $0.rawValue) != nil || listedBefore.contains($0) }

        // An id is shown everywhere, and is a segment of a path, from which browsers remove `.` and `..`.
        let isKey = GeneratedKey.resembles(id) || directory.knows(key: id)
        if isKey || [".", ".."].contains(id) {
            section.key("id").reject(allowed: .nameOfClient)
        }
        try Self.finish(section, after: patch)
    }

    /// A misspelled key that was to be reset has left no trace in the settings, so the patch is checked too.
    private static func finish(_ section: Value, after patch: Setting) throws(ConfigurationError) {
        section.rejectUnknownKeys()
        Value(reader: section.reader, source: "", yaml: patch.resets.yaml).rejectUnknownKeys()
        try section.reader.finish()
    }

    /// Reads the body of a rotation: how long the previous keys go on working, if it says so.
    package func grace() throws(ConfigurationError) -> Duration? {
        let body = Value(reader: Reader.forAPI(), source: "", yaml: yaml)
        let grace = body.key("grace").duration(in: Self.allowedGrace)
        body.rejectUnknownKeys()
        try body.reader.finish()
        return grace
    }

    // MARK: Reading what was accepted

    // These do not ask again whether the settings fit the rest of the directory, which may have changed since. They
    // ignore keys that only a later version knows, and return nil for a value that only a later version allows.

    package func app(id: AppID) -> App? {
        let section = section(named: id.rawValue, in: "appid")
        let app = App(section, takesVariables: false, hasRedis: true)
        return section.reader.mistakes.isEmpty ? app : nil
    }

    /// The client has no keys yet.
    package func client(id: String) -> Client? {
        let section = section(named: id, in: "id")
        let client = Client(section) { _ in true }
        return section.reader.mistakes.isEmpty ? client : nil
    }

    /// The settings as an item of the file, which has its name under `key`.
    private func section(named name: String, in key: String) -> Value {
        let named = patched(with: .mapping([key: .text(name)]))
        let section = Value(reader: Reader.forAPI(), source: "", yaml: named.yaml)
        if let written = members[key], written != .text(name) {
            section.key(key).reject(found: .otherName, allowed: .nameInPath)
        }
        return section
    }
}

extension Reader {
    fileprivate static func forAPI() -> Reader {
        let reader = Reader([], file: nil, folder: ".", environment: [:])
        reader.isFromAPI = true
        return reader
    }
}
