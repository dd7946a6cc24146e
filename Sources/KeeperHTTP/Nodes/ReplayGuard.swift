internal import Foundation
internal import KeeperCore
internal import Synchronization

/// Lets each forwarded request through once, so that recording one and sending it again achieves nothing.
final class ReplayGuard: Sendable {
    /// A message is valid this many milliseconds before and after its time.
    static let window: Int64 = 60_000

    /// Roughly the milliseconds since 1970; never set back, which would make forgotten messages valid again.
    static var now: Int64 { Int64(start.wall * 1000) + (ContinuousClock.now - start.boot).milliseconds }
    private static let start = (wall: Date.now.timeIntervalSince1970, boot: ContinuousClock.now)

    /// Two generations, each at least as long as a message is valid.
    private struct Nonces {
        var current: Set<UUID> = []
        var previous: Set<UUID> = []
        var currentSince: Int64 = 0
    }

    private let recipient: Incarnation
    private let limit: Int
    private let nonces = Mutex(Nonces())

    /// - Parameter limit: the most nonces in a generation; beyond it, messages are rejected rather than forgotten.
    init(for recipient: Incarnation, limit: Int = 65_536) { (self.recipient, self.limit) = (recipient, limit) }

    /// Why an authentic message is rejected; nil if it is accepted.
    func objection(to message: ForwardMessage, at now: Int64 = now) -> ForwardReply? {
        guard message.recipient == recipient else {
            return .rejected(reason: "another process answers there; if this persists, check node.advertise")
        }
        guard (now - Self.window...now + Self.window).contains(message.time) else { return .wrongTime(now: now) }
        return nonces.withLock { nonces in
            if now - nonces.currentSince > 2 * Self.window {
                nonces = Nonces(previous: nonces.current, currentSince: now)
            }
            guard nonces.current.count < limit else { return .rejected(reason: "too many forwarded requests") }
            let isNew = !nonces.previous.contains(message.nonce) && nonces.current.insert(message.nonce).inserted
            return isNew ? nil : .rejected(reason: "the request was sent before")
        }
    }
}
