import Basics
package import FoundationEssentials
package import KeeperCore
import KeeperStore

/// What the page shows of an event: all but its content.
package struct EventNote: Codable, Sendable {
    package let id: String
    package let app: AppID
    package let type: String
    package let receivedAt: Date
}

/// Names and seals events, so that the inbox learns nothing of their content and cannot forge one.
struct EventSeal {
    private static let notePurpose = "event note"
    private static let idSize = 16

    /// The first seals, and each may open.
    private let seals: [Seal]
    private let markKey: [UInt8]

    init(secret: Secret, previousSecret: Secret?, cluster: String) {
        seals = [secret, previousSecret].compactMap(\.self).map { Seal(secret: $0, cluster: cluster) }
        markKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper events \(cluster)")
    }

    /// An event is identified by all its bytes: a sender and a time, as Tencent advises, are shared by different events.
    func arrival(of push: IncomingPush, at time: Date) -> Arrival {
        let app = push.app.id
        let id = mark("event \(app) ".utf8 + push.message)
        let sealedMessage = seals[0].sealAsText(push.message, for: Self.purpose(of: id, app: app))
        let event = StoredEvent(id: id, receivedAt: time, sealedMessage: sealedMessage)

        var arrival = Arrival(event, for: push.queued, mark: id)
        arrival.signatureMark = push.plainSignature.map { mark("signature \(app) \($0)".utf8) }
        let note = EventNote(id: id, app: app, type: push.head.type, receivedAt: time)
        arrival.note = seals[0].seal(note, for: Self.notePurpose)
        return arrival
    }

    /// An event that moves from one queue of the spool; its mark makes sure that it enters the inbox only once.
    func arrival(moving event: StoredEvent, of subscriber: Subscriber.ID) -> Arrival {
        Arrival(event, for: [subscriber], mark: mark("moved \(subscriber) \(event.id)".utf8))
    }

    /// Nil unless a node of this cluster has sealed it for this app.
    func message(in event: StoredEvent, of app: AppID) -> [UInt8]? {
        let purpose = Self.purpose(of: event.id, app: app)
        return seals.lazy.compactMap { $0.openBytes(in: event.sealedMessage, for: purpose) }.first
    }

    func note(in text: String) -> EventNote? {
        seals.lazy.compactMap { $0.open(text, for: Self.notePurpose) }.first
    }

    private func mark(_ content: some Sequence<UInt8>) -> String {
        Crypto.hmac(content, key: markKey).prefix(Self.idSize).hex
    }

    private static func purpose(of id: String, app: AppID) -> String { "event \(app) \(id)" }
}
