import Basics
import Hummingbird
package import KeeperConfiguration
import Logging

/// What a handler knows about its request: the caller, its address and the path parameters.
package struct RouteContext: RequestContext {
    struct Source: RequestContextSource {
        let requester: Requester
        let query: RequestParameters
        let logger: Logger
    }

    var coreContext: CoreRequestContextStorage
    package let requester: Requester
    package let query: RequestParameters
    /// The authenticated client.
    ///
    /// The `AccessMiddleware` sets this for every client route.
    var client: Client?

    init(source: Source) {
        coreContext = CoreRequestContextStorage(source: source)
        requester = source.requester
        query = source.query
    }

    /// The app or client name from the `{name}` path parameter.
    package var name: String { (parameters.get("name") ?? "").printable(limit: 200) }

    /// The name as the caller meant it, for a request that creates it, so that an error can quote an invalid one.
    ///
    /// It may contain any character. Validate it before use.
    package var decodedName: String { name.percentDecoded }

    package func requireClient() throws(APIError) -> Client {
        guard let client else { throw .keyMissing }
        return client
    }

    /// What the client may see.
    package func scope() throws(APIError) -> Scope {
        Scope(of: try requireClient(), in: requester.directory, tenures: requester.currentDirectory.tenures())
    }

    /// Returns the app with this name, or the client's only app if the name is nil.
    ///
    /// Only a client with access to all apps is told that an app does not exist.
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
