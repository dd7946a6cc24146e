/// A change that an administrator made to an app or a client, as recorded in the history.
///
/// Keep the encoding compatible across versions. See "Change what is stored" in `docs/CONTRIBUTING.md`.
package enum DirectoryChange: Hashable, Codable, Sendable {
    case addedClient(String)
    /// `keys` are the names of the settings that have changed, such as `can`.
    case editedClient(String, keys: [String])
    /// The client's previous keys remain valid for `grace`.
    case rotatedKey(ofClient: String, grace: Duration)
    case revokedClient(String)
    case suspendedClient(String)
    case resumedClient(String)

    case addedApp(AppID)
    /// `keys` are the names of the settings that have changed, such as `secret`.
    case editedApp(AppID, keys: [String])
    case removedApp(AppID)
    /// The app's previous callback keys remain valid for `grace`.
    case setCallbackGrace(of: AppID, grace: Duration)

    /// `destination` is a URL without its query, or `client:ID`.
    case addedSubscriber(String, of: AppID, destination: Excerpt)
    case redirectedSubscriber(String, of: AppID, destination: Excerpt)
    case removedSubscriber(String, of: AppID)

    /// The app that was changed, or nil if the change is about a client.
    package var app: AppID? {
        switch self {
        case .addedApp(let id), .editedApp(let id, _), .removedApp(let id), .setCallbackGrace(let id, _): id
        case .addedClient, .editedClient, .rotatedKey, .revokedClient, .suspendedClient, .resumedClient: nil
        case .addedSubscriber(_, let id, _), .redirectedSubscriber(_, let id, _), .removedSubscriber(_, let id): id
        }
    }

    /// The id of the client that was changed, or nil if the change is about an app.
    package var client: String? {
        switch self {
        case .addedClient(let id), .editedClient(let id, _), .rotatedKey(let id, _), .revokedClient(let id): id
        case .suspendedClient(let id), .resumedClient(let id): id
        case .addedApp, .editedApp, .removedApp, .setCallbackGrace: nil
        case .addedSubscriber, .redirectedSubscriber, .removedSubscriber: nil
        }
    }
}
