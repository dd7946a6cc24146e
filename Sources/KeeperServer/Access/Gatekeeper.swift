import HTTPTypes
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages

/// Checks keys and rights on the paths that take a key in `Authorization`.
struct Gatekeeper: Sendable {
    let limiter: RateLimiter

    /// The client behind the header; throws 401 without one, and 403 if it may not connect from where it is.
    /// - Parameter isCrossSite: whether another site's page may have sent the request, and so could do harm with it.
    func authenticate(_ header: String?, from requester: Requester, isCrossSite: Bool = false) throws(Failure) -> Client
    {
        guard let header else { throw .keyMissing }
        guard let authorization = Authorization(header), let client = requester.directory.client(for: authorization)
        else {
            throw Failure(.unauthorized, .keyUnknown)
        }
        try requester.accept(as: client)
        // A browser adds the status page's password to requests from any site.
        if authorization.isBasic, isCrossSite {
            throw Failure(.forbidden, .crossSite)
        }
        return client
    }

    /// Throws 403 without the right, 400 for a parameter that is not known, and 429 beyond the client's `limits`.
    func authorize(
        _ client: Client,
        for right: Client.Right,
        query: RequestParameters,
        knownParameters: [String]
    ) throws(Failure) {
        try client.require(right)
        try query.check(against: knownParameters)
        // A refresh returns the token too, so it counts as a read.
        if right == .read || right == .refresh {
            try client.require(.read)
            try limiter.admit(client, .reads)
        }
    }
}

extension Directory {
    /// The app that a client means on one of our own paths: the one with this name, or else its only one.
    func app(named name: String?, by client: Client?) throws(Failure) -> App {
        guard let client else { throw .keyMissing }
        do {
            return try app(id: name, for: client)
        } catch {
            // The name is not quoted: it may be a secret in the wrong place.
            switch error {
            case .ambiguous: throw Failure(.badRequest, .appidRequired)
            case .notKept: throw Failure(.notFound, .appNotKept)
            case .notAllowed: throw client.refusal(.appNotAllowed(client: client.id))
            }
        }
    }
}
