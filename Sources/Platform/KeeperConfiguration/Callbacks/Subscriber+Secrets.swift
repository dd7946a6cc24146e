import Basics

extension Subscriber {
    /// Shown in place of a secret, so that a copy of the settings cannot lose it unnoticed.
    static let redacted = "<redacted>"

    static func redactingQuery(of url: HTTPURL) -> String {
        url.query == nil ? url.description : "\(url)?\(redacted)"
    }

    /// Fills in missing subscriber secrets in a patch from the app's stored settings.
    ///
    /// A patch replaces the whole list, but the caller cannot read the subscribers' secrets to send them again. So an
    /// item without a destination is a merge patch for the stored subscriber, which can change one secret at a time.
    static func restoreSecrets(in patch: inout JSONValue, from stored: JSONValue) {
        let path = ["callback", "subscribers"]
        guard let items = patch[at: path]?.items, let storedItems = stored[at: path]?.items else { return }

        let completed = items.map { item in
            let id = item.members["id"] ?? item
            guard let previous = storedItems.first(where: { $0.members["id"] == id }) else { return item }
            let isBareName = item.string != nil
            if isBareName { return previous }
            let namesDestination = item.members["url"] != nil || item.members["client"] != nil
            guard namesDestination else { return merging(item, into: previous) }
            return .mapping(restoringSecrets(in: item.members, from: previous.members))
        }
        patch[at: path] = .list(completed)
    }

    /// Applies an item that has no destination, keeping each stored key that it sends back redacted.
    private static func merging(_ item: JSONValue, into previous: JSONValue) -> JSONValue {
        var changes = item.members
        for key in ["token", "aes-key"] where changes[key] == .text(redacted) && previous.members[key] != nil {
            changes[key] = nil
        }
        return previous.patched(with: .mapping(changes))
    }

    /// Restores the stored secrets if the destination is unchanged.
    ///
    /// Without that condition, an admin could redirect the secrets to their own server.
    private static func restoringSecrets(
        in settings: [String: JSONValue],
        from previous: [String: JSONValue]
    ) -> [String: JSONValue] {
        let url = settings["url"]?.string
        let storedURL = previous["url"]?.string.flatMap { try? HTTPURL($0) }
        let isURLAsShown = url == storedURL.map(redactingQuery)
        let hasSameURL = isURLAsShown || url == previous["url"]?.string || url == storedURL?.description
        guard hasSameURL, settings["client"]?.string == previous["client"]?.string else { return settings }

        let names = secretsToKeep(in: settings, isURLAsShown: isURLAsShown)
        let secrets = previous.filter { names.contains($0.key) }
        return settings.merging(secrets) { _, stored in stored }
    }

    /// Names the settings that keep their stored values.
    ///
    /// An edit that sets `token` or `aes-key` keeps only what it sends back as it was shown. Any other edit keeps
    /// every secret in use.
    private static func secretsToKeep(in settings: [String: JSONValue], isURLAsShown: Bool) -> [String] {
        let sentKeys = ["token", "aes-key"].filter { settings[$0] != nil }
        let redactedKeys = sentKeys.filter { settings[$0] == .text(redacted) }
        let setsKey = redactedKeys.count < sentKeys.count
        if setsKey {
            return isURLAsShown ? ["url"] + redactedKeys : redactedKeys
        }
        let isPlain = settings["mode"] == .text("plain")
        return isPlain ? ["url", "token"] : ["url", "token", "aes-key"]
    }
}
