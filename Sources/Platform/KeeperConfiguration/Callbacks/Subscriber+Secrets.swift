import Basics

extension Subscriber {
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
            guard namesDestination else { return previous.patched(with: item) }
            return .mapping(restoringSecrets(in: item.members, from: previous.members))
        }
        patch[at: path] = .list(completed)
    }

    /// Restores the keys and the URL's query, unless the subscriber specifies a key or has a new destination.
    ///
    /// If secrets followed a subscriber to a new destination, an admin could redirect them to their own server.
    private static func restoringSecrets(
        in settings: [String: JSONValue],
        from previous: [String: JSONValue]
    ) -> [String: JSONValue] {
        let url = settings["url"] ?? .null
        let client = settings["client"] ?? .null
        let storedURL = previous["url"] ?? .null
        let storedClient = previous["client"] ?? .null
        let shownURL = storedURL.string.flatMap { try? JSONValue.text(HTTPURL($0).description) }

        let hasSameDestination = (url == storedURL || url == shownURL) && client == storedClient
        let specifiesKey = settings["token"] != nil || settings["aes-key"] != nil
        guard hasSameDestination, !specifiesKey else { return settings }

        var restored = settings
        restored["url"] = previous["url"]
        restored["token"] = previous["token"]
        if settings["mode"] != .text("plain") {
            restored["aes-key"] = previous["aes-key"]
        }
        return restored
    }
}
