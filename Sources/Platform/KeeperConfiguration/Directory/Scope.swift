package import KeeperCore

/// The apps and clients that a client may see.
///
/// A client with a list of apps is *confined* to them. Routes ask this type, and have no rules of their own.
package struct Scope: Sendable {
    private struct Confinement {
        let viewer: String
        let apps: Set<AppID>
        let directory: Directory
    }

    package static let everything = Scope()

    private var confinement: Confinement?

    private init() {}

    package init(of client: Client, in directory: Directory) {
        guard let apps = client.apps, !client.isMonitor else { return }
        confinement = Confinement(viewer: client.id, apps: apps, directory: directory)
    }

    package var isEverything: Bool { confinement == nil }

    package func includes(_ app: AppID) -> Bool {
        confinement?.apps.contains(app) ?? true
    }

    /// Whether something that happened to an app at a time, in Unix milliseconds, is visible.
    ///
    /// The name of a WeCom app may have belonged to another corporation before.
    package func includes(_ app: AppID, at time: Int) -> Bool {
        guard let directory = confinement?.directory else { return true }
        guard let removedAt = directory.removalTimes[app], time <= removedAt else { return includes(app) }
        return includes(app) && directory.app(id: app.rawValue)?.corporation == nil
    }

    package func includes(_ subscriber: Subscriber.ID) -> Bool {
        guard let directory = confinement?.directory else { return true }
        return includes(subscriber.app)
            && directory.app(id: subscriber.app.rawValue)?.corporation == subscriber.corporation
    }

    /// Whether everything about this client is visible, because it has no apps but the viewer's.
    package func owns(client id: String) -> Bool {
        guard let confinement, id != confinement.viewer else { return true }
        guard let apps = confinement.directory.client(id: id)?.apps else { return false }
        return !apps.isEmpty && apps.isSubset(of: confinement.apps)
    }

    /// Whether a request is visible.
    ///
    /// `app` is empty if the request was rejected before its app was known.
    package func includes(requestBy client: String, for app: String, at time: Int) -> Bool {
        isEverything || (app.isEmpty ? owns(client: client) : includes(AppID(app), at: time))
    }

    /// Returns the client without its other apps, or nil if it uses none of the viewer's.
    package func view(of client: Client) -> Client? {
        guard let confinement, client.id != confinement.viewer else { return client }
        // Admins and operators look after the cluster, and are no users of an app.
        let usesApps = !client.can(.admin) && !client.permissions.isSubset(of: [.observe, .operate])
        let shared = client.apps?.intersection(confinement.apps) ?? (usesApps ? confinement.apps : [])
        guard !shared.isEmpty else { return nil }

        var client = client
        client.apps = shared
        return client
    }
}
