import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
import KeeperHTTP

/// A request for a token or a ticket, whether the router or the `ReadHandler` has received it.
struct ReadRequest {
    let method: HTTPRequest.Method
    /// The route's own spelling.
    let path: String
    let query: RequestParameters
    let body: [UInt8]
    let requester: Requester
    /// Whose key is in `Authorization`; nil on the drop-in paths, where the key is a parameter.
    var client: Client?

    /// The parameters of a drop-in path, from the query and the body.
    var parameters: RequestParameters {
        get throws(Failure) { try RequestParameters(query: query, method: method, body: body) }
    }
}

extension ReadRequest {
    /// Waits for the body of a request that the router has received.
    init(_ request: Request, to path: String, context: RouteContext) async throws(Failure) {
        self.init(
            method: request.method,
            path: path,
            query: context.query,
            body: try await request.collectUnauthenticatedBody(),
            requester: context.requester,
            client: context.client
        )
    }
}
