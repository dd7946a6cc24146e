import Basics
import KeeperConfiguration
import KeeperCore
package import KeeperRegistry

/// An app as `/admin/apps` returns it, without its secret and with the same setting names as the file.
package struct AppDocument: Codable, Sendable {
    /// The body of `GET /admin/apps`.
    package struct List: Codable, Sendable {
        package var apps: [AppDocument]
    }

    /// An app's `callback` without its secrets.
    package struct Callback: Codable, Sendable {
        /// `safe` or `plain`.
        package var mode: String
        package var subscribers: [SubscriberSettings]
    }

    /// A subscriber without its secrets, and without the query of its URL.
    package struct SubscriberSettings: Codable, Sendable {
        package var id: String
        package var url: String?
        package var client: String?
        package var replies: String
        package var types: [String]?
    }

    package var appid: String
    package var source: Registry.Source
    /// This and the next two are nil for an app from the file.
    package var version: String?
    package var changedBy: String?
    package var changedAt: String?

    package var name: String?
    package var kind: String
    /// Nil for WeCom.
    package var api: String?
    package var corpid: String?
    package var tickets: [String]
    package var jsDomains: [String]?
    package var dropIn: String?
    /// The names of the presets, and of any Redis keys that are not part of a preset.
    package var publish: [String]?
    package var callback: Callback?

    /// The live nodes that have not confirmed a change, set only in the response to that change.
    package var pending: [String]?

    private enum CodingKeys: String, CodingKey {
        case appid, source, version, changedBy, changedAt, name, kind, api, corpid, tickets, publish, callback, pending
        case jsDomains = "js-domains"
        case dropIn = "drop-in"
    }

    init(_ app: App, in registry: Registry) {
        let header = registry.header(of: .app(app.id))
        appid = app.id.rawValue
        source = header == nil ? .file : .api
        version = header?.version.description
        changedBy = header?.author
        changedAt = header.map { rfc3339(unixSeconds: $0.changedAt) }

        name = app.nameBesidesID
        kind = app.kind.rawValue
        api = app.kind == .wecom ? nil : app.tokenType.name
        corpid = app.corporation
        tickets = app.tickets.map(\.rawValue)
        jsDomains = app.jsDomains.isEmpty ? nil : app.jsDomains
        dropIn = app.takesSecretAsKey ? "appsecret" : nil
        publish = app.mirrors.isEmpty ? nil : MirrorKey.names(of: app)
        callback = app.callback.map { settings in
            Callback(
                mode: settings.aesKey == nil ? "plain" : "safe",
                subscribers: settings.subscribers.map(SubscriberSettings.init)
            )
        }
    }
}

extension AppDocument.SubscriberSettings {
    fileprivate init(_ subscriber: Subscriber) {
        id = subscriber.id.name
        url = subscriber.url?.description
        client = subscriber.client
        replies = subscriber.replies.rawValue
        types = subscriber.types.isEmpty ? nil : subscriber.types
    }
}
