import KeeperCore

extension Directory {
    package func subscriber(_ id: Subscriber.ID) -> Subscriber? {
        app(id: id.app.rawValue)?.callback?.subscribers.first { $0.id == id }
    }
}
