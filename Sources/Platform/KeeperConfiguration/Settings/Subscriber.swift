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
        /// The id of such an app is only a name, which may later be reused for another corporation's app.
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

    package let id: ID
    package var destination: Destination
    package var replies = Replies.never
    /// The values of `MsgType` and `Event` to deliver.
    ///
    /// An empty list means all.
    package var types: [String] = []
    /// The token that its pushes are signed with: its own, or else the app's.
    package var token: Secret
    /// The key that its pushes are encrypted with, or nil for plain mode.
    package var aesKey: Secret?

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

    /// Nil for a subscriber with a URL.
    package var client: String? {
        guard case .client(let client) = destination else { return nil }
        return client
    }
}
extension Subscriber.ID: Localizable {
    package func text(in language: Language) -> String { description.text(in: language) }
}
