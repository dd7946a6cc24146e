package import Basics
package import KeeperCore
package import Localization

/// A program that receives an app's callbacks.
package struct Subscriber: Equatable, Sendable {
    /// Identifies a subscriber across the cluster.
    package struct ID: Hashable, Codable, Sendable, CustomStringConvertible {
        package let app: AppID
        package let name: String
        /// The `corpid` of a WeCom app.
        ///
        /// A WeCom app ID is only a name, which may later be reused for another corporation's app.
        package let corporation: String?

        package init(app: AppID, name: String, corporation: String? = nil) {
            self.app = app
            self.name = name
            self.corporation = corporation
        }

        /// `APPID/NAME`.
        package var description: String { "\(app)/\(name)" }
    }

    package enum Destination: Equatable, Sendable {
        /// Nodes post events to this URL, as WeChat would.
        case url(HTTPURL)
        /// The client with this id pulls the events.
        case client(String)

        /// The URL without its query, which may contain a secret, or `client:ID`.
        package var label: String {
            switch self {
            case .url(let url): url.description
            case .client(let id): "client:\(id)"
            }
        }
    }

    /// The values of the `replies` setting.
    package enum Replies: String, CaseIterable, Sendable {
        case never = "false"
        /// WeChat gets the subscriber's reply if it arrives in time, and `success` otherwise.
        case ifInTime = "true"
        /// WeChat gets the subscriber's reply or none at all.
        ///
        /// The subscriber sees each of WeChat's attempts, and has no queue.
        case only
    }

    /// Who added a subscriber through the API, or last changed its destination.
    package struct Origin: Equatable, Codable, Sendable {
        /// The id of the admin client, which may since have been revoked.
        package let author: String
        /// In Unix seconds.
        package let time: Int

        package init(author: String, time: Int) {
            self.author = author
            self.time = time
        }
    }

    package let id: ID
    package var destination: Destination
    package var replies = Replies.never
    /// The values of `MsgType` and `Event` to deliver.
    ///
    /// An empty list means all.
    package var types: [String] = []
    /// The token used to sign pushes to this subscriber.
    ///
    /// It defaults to the app's token.
    package var token: Secret
    /// The key used to encrypt pushes to this subscriber, or nil for plain mode.
    package var aesKey: Secret?
    /// Nil if the subscriber follows its app's mode.
    var mode: CallbackSettings.Mode?
    /// Nil for a subscriber from the file.
    package var origin: Origin?
    /// This node's `subscriber-networks`, or nil for a subscriber from the file, which may be anywhere.
    package var allowedNetworks: SubscriberNetworks?

    package init(id: ID, destination: Destination, token: Secret, aesKey: Secret?) {
        self.id = id
        self.destination = destination
        self.token = token
        self.aesKey = aesKey
    }

    /// Nil for a pull subscriber.
    package var url: HTTPURL? {
        guard case .url(let url) = destination else { return nil }
        return url
    }

    /// Whether the URL names an address outside `allowedNetworks`.
    ///
    /// The node keeps the subscriber's events, but does not send them.
    package var isBlocked: Bool {
        guard let url, let allowedNetworks else { return false }
        return allowedNetworks.rulesOut(url)
    }

    /// Nil for a subscriber with a URL.
    package var client: String? {
        guard case .client(let client) = destination else { return nil }
        return client
    }
}

extension Subscriber {
    /// Returns this subscriber's entry in `callback.subscribers`.
    ///
    /// Without secrets, `redacted` stands for the URL's query and for any key that differs from the one in `callback`.
    func settings(in callback: CallbackSettings, withSecrets: Bool) -> JSONValue {
        var settings: [String: JSONValue] = [:]
        settings["id"] = .text(id.name)
        settings["url"] = url.map { .text(withSecrets ? $0.text : Self.redactingQuery(of: $0)) }
        settings["client"] = client.map(JSONValue.text)
        settings["replies"] = .text(replies.rawValue)
        settings["types"] = JSONValue(nonEmpty: types)
        settings["mode"] = mode.map { .text($0.rawValue) }
        if withSecrets {
            settings["token"] = .text(token.reveal())
            settings["aes-key"] = aesKey.map { .text($0.reveal()) }
        } else {
            let hasOwnAESKey = aesKey != nil && aesKey != callback.aesKey
            settings["token"] = token != callback.token ? .text(Self.redacted) : nil
            settings["aes-key"] = hasOwnAESKey ? .text(Self.redacted) : nil
        }
        return .mapping(settings)
    }
}

extension Subscriber.ID: Localizable {
    package func text(in language: Language) -> String { description.text(in: language) }
}
