package import Basics
import HTTPTypes
import KeeperConfiguration
package import NIOCore
import Synchronization

/// A caller's connection, as the handlers of its requests and the server's table of connections share it.
///
/// When there are too many connections, the table closes some. Handlers tell it whose connection this is, and when it
/// must stay open. Any thread may use it.
package final class Connection: Sendable {
    /// The outbound event that asks the pipeline to send `100 Continue`, if the caller is waiting for that.
    package struct ContinueEvent: Sendable {}

    /// Whose share the connection counts against.
    package struct Usage: Sendable {
        /// The id of the client that used it last; nil until a request has shown a key.
        package var client: String?
        /// When that was, or else when the connection was accepted.
        package var lastUse: NIODeadline
    }

    private enum Standing {
        case evictable
        case keptOpen(holding: Slots.Slot?)
        case evicted
    }

    package let channel: any Channel
    /// The other end of the socket, which may be a proxy; `Requester.address` is the caller behind it.
    package let peerAddress: IPAddress
    private let currentUsage: Mutex<Usage>
    private let standing = Mutex(Standing.evictable)
    private let isInputClosed = Atomic(false)

    package init(_ channel: any Channel) {
        self.channel = channel
        peerAddress = channel.remoteAddress?.ipAddress.flatMap { IPAddress($0) } ?? .unspecified
        currentUsage = Mutex(Usage(lastUse: channel.eventLoop.now))
    }

    package var usage: Usage { currentUsage.withLock { $0 } }

    /// Whether the caller has closed its side, and so most likely waits for no response.
    package var hasHungUp: Bool { isInputClosed.load(ordering: .relaxed) || !channel.isActive }

    package var isKeptOpen: Bool {
        standing.withLock { standing in
            guard case .keptOpen = standing else { return false }
            return true
        }
    }

    /// Keeps the connection from being closed to make room, until the response to the current request has been sent.
    ///
    /// Call this before doing what must not happen twice: when a kept connection closes without a response, curl and
    /// Java send the request again. The slot is held just as long, so responses that nobody reads count against it.
    /// - Throws: 429 with errcode -1 if the connection is already being closed.
    package func keepOpen(holding slot: Slots.Slot?) throws(Failure) {
        try standing.withLock { standing throws(Failure) in
            if case .evicted = standing {
                throw Failure(.tooManyRequests, .connectionClosing, errcode: -1)
            }
            standing = .keptOpen(holding: slot)
        }
    }

    /// Undoes `keepOpen`.
    package func endExchange() {
        standing.withLock { standing in
            if case .keptOpen = standing {
                standing = .evictable
            }
        }
    }

    /// Returns whether the connection may be closed to make room; if so, `keepOpen` fails from now on.
    package func markForEviction() -> Bool {
        standing.withLock { standing in
            if case .keptOpen = standing { return false }
            standing = .evicted
            return true
        }
    }

    /// Asks a caller that has sent `Expect: 100-continue` for its body; only small bodies are invited without this.
    package func inviteBody() {
        channel.triggerUserOutboundEvent(ContinueEvent(), promise: nil)
    }

    package func noteInputClosed() {
        isInputClosed.store(true, ordering: .relaxed)
    }

    func noteUse(by client: Client) {
        let usage = Usage(client: client.id, lastUse: channel.eventLoop.now)
        currentUsage.withLock { $0 = usage }
    }
}
