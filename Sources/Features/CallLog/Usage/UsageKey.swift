/// What a row of the usage counts.
package struct UsageKey: Hashable, Sendable {
    /// Stands for whatever has found no room under its own name.
    static let other = "other"
    /// The row for the clients that have found no room at all.
    static let rest = UsageKey(client: other, app: other, path: other)

    /// Empty for a request that needs no key.
    package let client: String
    /// Empty if the request has no app, or was refused before that was known.
    package let app: String
    package let path: String

    package init(client: String, app: String, path: String) {
        self.client = client
        self.app = app
        self.path = path
    }

    /// The row that counts this one if it finds no room: first its client's remainder, and then everybody's.
    var overflow: UsageKey {
        isOverflow ? .rest : UsageKey(client: client, app: Self.other, path: Self.other)
    }

    /// No real path looks like this, because it has no slash.
    var isOverflow: Bool { path == Self.other }
}
