import HTTPTypes
package import HummingbirdCore
import KeeperConfiguration
import NIOCore

/// A request is authorized when its head arrives, but a client can hold its body back, and a handler may wait.
///
/// So access is confirmed as the body arrives, before a call goes to WeChat, and before a route's response is sent.
extension Requester {
    /// Why the accepted client may no longer continue; nil if it may, or if no client has been accepted.
    ///
    /// It is a 401 if the key has been revoked or has expired, and a 403 if the client has lost any permission.
    package var revocation: Failure? {
        let facts = attribution.facts
        guard let id = facts.client, let digest = facts.keyDigest else { return nil }
        let latest = currentDirectory.value

        guard let client = latest.clientOrAppSecretHolder(id: id),
            client.keys.contains(where: { $0.digest == digest && !$0.hasExpired })
        else { return Failure(.unauthorized, .keyUnknown) }

        guard latest !== directory, let accepted = directory.clientOrAppSecretHolder(id: id) else { return nil }
        let isStillAllowed = client.hasAllPermissions(of: accepted) && client.mayConnect(from: address)
        return isStillAllowed ? nil : client.refusal(.permissionsChanged(client: id))
    }

    /// Throws the `revocation`, if there is one.
    package func confirmAccess() throws(Failure) {
        if let revocation { throw revocation }
    }

    /// The same body, which fails with the `revocation` instead of yielding a further buffer or ending.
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

extension Client {
    fileprivate func hasAllPermissions(of other: Client) -> Bool {
        let hasAllRights = other.rights.allSatisfy(can)
        let hasAllApps = other.apps?.allSatisfy(mayUse) ?? (apps == nil)
        // An empty list stands for all paths.
        let hasAllPaths = other.calls.isEmpty ? calls.isEmpty : other.calls.allSatisfy(calls.contains)
        return hasAllRights && hasAllApps && hasAllPaths
    }
}
