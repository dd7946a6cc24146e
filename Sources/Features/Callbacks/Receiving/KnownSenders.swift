import Basics
import HTTPServer
import HTTPTypes
import HummingbirdCore
import Synchronization

/// The public addresses that genuine pushes have come from since the node started.
///
/// A wrong signature from one of them means that the Token has changed, whereas from any other it may be a forgery.
/// This only decides how a rejection is reported, and grants no access.
final class KnownSenders: Sendable {
    private static let capacity = 1024

    private let addresses = Mutex<Set<IPAddress>>([])

    /// Remembers the sender of a genuine push, unless it is a proxy that scanners can use too.
    func insert(_ requester: Requester, of request: Request) {
        let origin = requester.origin
        let hasLostOrigin = origin.address == .unspecified || request.headers[.forwarded] == Requester.lostOriginMark
        guard !origin.address.isPrivate, !origin.isUntrustedProxy, !hasLostOrigin else { return }

        addresses.withLock { addresses in
            if addresses.count == Self.capacity {
                addresses.removeFirst()
            }
            addresses.insert(origin.address)
        }
    }

    func contains(_ requester: Requester) -> Bool {
        let address = requester.address
        return addresses.withLock { $0.contains(address) }
    }
}
