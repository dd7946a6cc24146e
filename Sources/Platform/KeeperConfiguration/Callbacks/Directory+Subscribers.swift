import Basics
import KeeperCore

extension App {
    /// The app's subscribers, or none if it has no callbacks.
    package var subscribers: [Subscriber] { callback?.subscribers ?? [] }
}

extension Directory {
    package func subscriber(_ id: Subscriber.ID) -> Subscriber? {
        app(id: id.app.rawValue)?.subscribers.first { $0.id == id }
    }

    /// Whether the API accepts this URL for a subscriber.
    ///
    /// A blocked subscriber may keep its URL, so that it does not prevent other changes to its app.
    func allowsSubscriber(_ id: Subscriber.ID, at url: HTTPURL) -> Bool {
        if let current = subscriber(id), current.isBlocked, current.url == url { return true }
        return !configuration.node.subscriberNetworks.rulesOut(url)
    }
}
