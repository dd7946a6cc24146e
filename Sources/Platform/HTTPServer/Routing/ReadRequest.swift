package import HTTPTypes
package import HummingbirdCore
package import KeeperConfiguration

/// A request for a token or a ticket, received by either the router or the `ReadResponder`.
package struct ReadRequest {
    package let method: HTTPRequest.Method
    /// The route's canonical path.
    package let path: String
    package let query: RequestParameters
    package let body: [UInt8]
    package let userAgent: String?
    package let requester: Requester
    /// The client whose key is in `Authorization`, or nil on the drop-in paths, where the key is a parameter.
    package var client: Client?

    /// The parameters of a drop-in path, from the query and the body.
    package var parameters: RequestParameters {
        get throws(APIError) { try RequestParameters(query: query, method: method, body: body) }
    }
}

extension ReadRequest {
    /// Waits for the body of a request that the router has received.
    package init(_ request: Request, to path: String, context: RouteContext) async throws(APIError) {
        self.init(
            method: request.method,
            path: path,
            query: context.query,
            body: try await request.collectUnauthenticatedBody(),
            userAgent: request.headers[.userAgent],
            requester: context.requester,
            client: context.client
        )
    }
}
