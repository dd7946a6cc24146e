package import KeeperConfiguration
package import KeeperCore

/// What a WeCom app would inherit from an earlier app with the same name.
///
/// An appid always means the same account, but a WeCom app's name can pass to another team or corporation.
package struct ReusedName: Hashable, Sendable {
    package let app: AppID
    /// The clients that list the name, and would get the new app's token.
    package let clients: [String]
    /// The subscribers whose waiting events could go to the new app's subscribers.
    package let backlogs: [String]
    /// The entries of `alarms.teams` that list the name, and would get the new app's alarms.
    package let teams: [String]

    /// Returns nil if the app inherits nothing, or the directory already has it under this corporation.
    ///
    /// - Parameters:
    ///   - clients: The clients that keep their lists when the app is added.
    ///   - backlogs: The subscribers of any app that have waiting events.
    ///   - teams: The chats that may have listed the name for an earlier app.
    init?(
        by app: App,
        in directory: Directory,
        clients: [Client],
        backlogs: Set<Subscriber.ID>,
        teams: [AlarmSettings.Team]
    ) {
        guard directory.isNewToName(app) else { return nil }
        self.app = app.id
        self.clients = clients.filter { $0.apps?.contains(app.id) == true }.map(\.id).sorted()
        // Another corporation's events are in queues of their own.
        self.backlogs = backlogs.filter { $0.app == app.id && $0.corporation == app.corporation }.map(\.name).sorted()
        self.teams = teams.filter { $0.apps.contains(app.id) }.map(\.name).sorted()
        if self.clients.isEmpty, self.backlogs.isEmpty, self.teams.isEmpty { return nil }
    }
}

extension Registry {
    /// Whether an app has this name now, or may have had it before.
    func hasHadApp(named id: AppID) -> Bool {
        file.contains(.app(id)) || entries[.item(.app(id))] != nil || tenures.start(of: .app(id)) > .min
    }
}

extension Directory {
    /// Whether this is a WeCom app whose name is not yet that of an app in its corporation.
    package func isNewToName(_ new: App) -> Bool {
        new.corporation != nil && new.corporation != app(id: new.id.rawValue)?.corporation
    }
}

extension Registrar.State {
    /// Returns the first name that reloading with this configuration would reuse.
    ///
    /// A client in the file counts if it keeps both a key and the name. With new keys, it may be the next team's.
    /// Likewise, a team's chat counts if it keeps both its webhook and the name.
    package func reusedName(in configuration: Configuration, backlogs: Set<Subscriber.ID>) -> ReusedName? {
        let clients = directory.configuration.clients.flatMap { client in
            registry.file.contains(.client(client.id)) ? client.carriedOver(to: configuration) : [client]
        }
        return firstReusedName(in: configuration, clients: clients, backlogs: backlogs)
    }

    /// Like `reusedName`, but only the teams' chats count.
    package func nameListedByChat(in configuration: Configuration) -> ReusedName? {
        firstReusedName(in: configuration, clients: [], backlogs: [])
    }

    private func firstReusedName(
        in configuration: Configuration,
        clients: [Client],
        backlogs: Set<Subscriber.ID>
    ) -> ReusedName? {
        let teams = directory.configuration.alarms?.teams.flatMap { $0.carriedOver(to: configuration) } ?? []
        // A name that nobody had before may already be in use, through the nodes that have reloaded first.
        for app in configuration.apps where registry.hasHadApp(named: app.id) {
            let name = ReusedName(by: app, in: directory, clients: clients, backlogs: backlogs, teams: teams)
            if let name { return name }
        }
        return nil
    }
}

extension Client {
    /// Returns the new file's clients that have any of this one's keys, each with the apps that both list.
    fileprivate func carriedOver(to configuration: Configuration) -> [Client] {
        let digests = Set(keys.map(\.digest))
        let heirs = configuration.clients.filter { $0.keys.contains { digests.contains($0.digest) } }
        return heirs.map { heir in
            var narrowed = heir
            narrowed.apps = heir.apps?.intersection(apps ?? [])
            return narrowed
        }
    }
}

extension AlarmSettings.Team {
    /// Returns the new file's teams that have this one's webhook, each with the apps that both list.
    fileprivate func carriedOver(to configuration: Configuration) -> [AlarmSettings.Team] {
        let heirs = configuration.alarms?.teams.filter { $0.chat.webhook == chat.webhook } ?? []
        return heirs.map { heir in
            var narrowed = heir
            narrowed.apps.formIntersection(apps)
            return narrowed
        }
    }
}
