package import Basics
package import KeeperCore
package import Localization

/// A program that gets an app's callbacks.
package struct Subscriber: Equatable, Sendable {
    /// Names a subscriber in the whole cluster.
    package struct ID: Hashable, Codable, Sendable, CustomStringConvertible {
        package let app: AppID
        package let name: String
        /// The `corpid` of a WeCom app.
        ///
        /// Its id is only a name, which may later be given to another corporation's app.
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
        /// Nodes post to it as WeChat would.
        case url(HTTPURL)
        /// The client with this id fetches the events.
        case client(String)
    }

    /// The words of `replies`.
    package enum Replies: String, CaseIterable, Sendable {
        case never = "false"
        /// WeChat gets its reply if that comes in time, and otherwise `success`.
        case ifInTime = "true"
        /// WeChat gets its reply or none; it sees every attempt, and has no queue.
        case only
    }

    package let id: ID
    package var destination: Destination
    package var replies = Replies.never
    /// The values of `MsgType` and `Event` that it wants; empty means all.
    package var types: [String] = []
    /// What its pushes are signed with: its own token, or else the app's.
    package var token: Secret
    /// What they are sealed with; nil for plain mode.
    package var aesKey: Secret?

    package init(id: ID, destination: Destination, token: Secret, aesKey: Secret?) {
        self.id = id
        self.destination = destination
        self.token = token
        self.aesKey = aesKey
    }

    /// Nil if it fetches its events.
    package var url: HTTPURL? {
        guard case .url(let url) = destination else { return nil }
        return url
    }

    /// Nil if it has a URL.
    package var client: String? {
        guard case .client(let client) = destination else { return nil }
        return client
    }
}
extension Subscriber.ID: Localizable {
    package func text(in language: Language) -> String { description.text(in: language) }
}
