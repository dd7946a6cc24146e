import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import NIOCore
import Synchronization

/// Checks that a client still has access while its request is in progress.
///
/// A request is authorized when its head arrives, but the client can delay the body and a handler may have to wait. So
/// access is checked again as the body arrives, before a call is sent to WeChat, and before a route's response is sent.
extension Requester {
    /// The error to send if the authenticated client has lost access, or nil otherwise.
    ///
    /// It is a 401 if the key or the session has ended, and a 403 if the client has lost any permission.
    package var revocation: APIError? {
        let details = attribution.details
        guard let id = details.client, let digest = details.keyDigest else { return nil }
        let latest = currentDirectory.value

        guard let client = latest.clientOrAppSecretHolder(id: id),
            client.keys.contains(where: { $0.digest == digest && !$0.hasExpired })
        else { return APIError(.unauthorized, .keyUnknown) }
        if let inactivity = client.inactivity { return inactivity }

        guard latest !== directory, let accepted = directory.clientOrAppSecretHolder(id: id) else { return nil }
        if let session = attribution.session.withLock({ $0 }), latest.hasEnded(session) { return .keyMissing }
        let isStillAllowed = client.hasAllPermissions(of: accepted) && client.mayConnect(from: address)
        return isStillAllowed ? nil : client.rejection(.permissionsChanged(client: id))
    }

    /// Throws the `revocation`, if there is one.
    package func confirmAccess() throws(APIError) {
        if let revocation { throw revocation }
    }

    /// Wraps a body so that every read, including the last, throws the `revocation` if there is one.
    package func confirmingAccess(whileReading body: RequestBody) -> RequestBody {
        RequestBody(asyncSequence: ConfirmedBody(body: body, requester: self))
    }
}

private struct ConfirmedBody: AsyncSequence, Sendable {
    struct AsyncIterator: AsyncIteratorProtocol {
        var buffers: RequestBody.AsyncIterator
        let requester: Requester

        @concurrent
        mutating func next() async throws -> ByteBuffer? {
            let buffer = try await buffers.next(isolation: nil)
            try requester.confirmAccess()
            return buffer
        }
    }

    let body: RequestBody
    let requester: Requester

    func makeAsyncIterator() -> AsyncIterator {
        AsyncIterator(buffers: body.makeAsyncIterator(), requester: requester)
    }
}
