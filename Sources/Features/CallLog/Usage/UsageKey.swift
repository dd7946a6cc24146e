/// The client, app and path that one usage row counts.
package struct UsageKey: Hashable, Sendable {
    /// The placeholder for names that do not get a row of their own.
    static let other = "other"
    /// The catch-all row, used when there is no space for a client's overflow row.
    static let rest = UsageKey(client: other, app: other, path: other)

    /// The client ID, or empty for a keyless request.
    package let client: String
    /// The app ID, or empty if the request has no app or was rejected before its app was known.
    package let app: String
    package let path: String

    package init(client: String, app: String, path: String) {
        self.client = client
        self.app = app
        self.path = path
    }

    /// The row to use when there is no room for this one: first the client's overflow row, then the shared `rest`.
    var overflow: UsageKey {
        isOverflow ? .rest : UsageKey(client: client, app: Self.other, path: Self.other)
    }

    /// Whether this is an overflow row.
    ///
    /// Real paths start with a slash, so they cannot collide with `other`.
    var isOverflow: Bool { path == Self.other }
}
