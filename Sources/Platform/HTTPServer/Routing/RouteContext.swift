import Basics
import Hummingbird
package import KeeperConfiguration
import Logging

/// What a handler knows about its request: who asks, from where, and for what.
package struct RouteContext: RequestContext {
    struct Source: RequestContextSource {
        let requester: Requester
        let query: RequestParameters
        let logger: Logger
    }

    var coreContext: CoreRequestContextStorage
    package let requester: Requester
    package let query: RequestParameters
    /// Whose key the request carries; the `AccessMiddleware` sets it on every route for clients.
    var client: Client?

    init(source: Source) {
        coreContext = CoreRequestContextStorage(source: source)
        requester = source.requester
        query = source.query
    }

    /// The app or client that stands for `{name}` in the route's path.
    package var name: String { (parameters.get("name") ?? "").printable(limit: 200) }

    package func requireClient() throws(APIError) -> Client {
        guard let client else { throw .keyMissing }
        return client
    }

    /// The app with this name, or the client's only one; only a client of all apps learns that one does not exist.
    package func app(named name: String?) throws(APIError) -> App {
        try requester.app(named: name, by: client)
    }
}

extension RouteContext {
    /// Takes a slot for the request's client, or throws 429.
    package func takeSlot(in slots: Slots) throws(APIError) -> Slots.Slot {
        guard let slot = slots.take(for: try requireClient().id) else {
            throw APIError(.tooManyRequests, .tooManyInProgress, retryAfter: .seconds(1))
        }
        return slot
    }

    /// Takes a slot, and protects the connection from eviction until the response has been sent.
    package func keepConnectionOpen(in slots: Slots) throws(APIError) -> Slots.Slot {
        let slot = try takeSlot(in: slots)
        try requester.connection.keepOpen(holding: slot)
        return slot
    }
}
