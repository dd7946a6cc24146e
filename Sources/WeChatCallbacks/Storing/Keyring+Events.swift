import Basics
package import FoundationEssentials
package import KeeperCore
import KeeperStore

/// What the console shows of an event: everything but its content.
package struct EventNote: Codable, Sendable {
    package let id: String
    package let app: AppID
    package let type: String
    package let receivedAt: Date
}

/// Names and encrypts events, so that neither the disk nor Redis reveals their content or can forge one.
///
/// The keys do not depend on the cluster's name, so a backlog survives a change of it.
struct EventSeal {
    private static let notePurpose = "event note"
    private static let reportPurpose = "event report"
    private static let idSize = 16

    private let current: Seal
    /// These only decrypt.
    private let older: [Seal]
    private let hashKey: [UInt8]

    init(secret: Secret, olderSecrets: [Secret]) {
        current = Seal(secret: secret, cluster: "")
        older = olderSecrets.map { Seal(secret: $0, cluster: "") }
        hashKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper events")
    }

    var hasOlderSecrets: Bool { !older.isEmpty }

    /// An event is identified by all its bytes.
    ///
    /// Tencent advises sender and time, but different events share those.
    func arrival(of push: IncomingPush, at time: Date) -> Arrival {
        let app = push.app.id
        let id = hash("event \(app) ".utf8 + push.message)
        let text = current.sealAsText(
            push.message,
            for: Self.purpose(of: id, app: app, corporation: push.app.corporation)
        )
        let events = push.queued.map { StoredEvent(subscriber: $0, id: id, receivedAt: time, encryptedMessage: text) }

        var arrival = Arrival(eventID: id, events: events)
        arrival.note = current.seal(
            EventNote(id: id, app: app, type: push.head.type, receivedAt: time),
            for: Self.notePurpose
        )
        if let signature = push.plainSignature {
            let name = "signature \(app) \(signature)"
            arrival.signature = Arrival.Signature(alone: hash(name.utf8), withBody: hash("\(name) \(id)".utf8))
        }
        return arrival
    }

    /// Nil unless one of our secrets encrypted it for this account.
    func message(in event: StoredEvent) -> [UInt8]? {
        message(in: event, under: [current] + older)
    }

    /// The event under the current secret.
    ///
    /// Other nodes may lack an older one, such as that of a former single node.
    func reencrypted(_ event: StoredEvent) -> StoredEvent {
        guard let message = message(in: event, under: older) else { return event }
        var event = event
        event.encryptedMessage = current.sealAsText(message, for: Self.purpose(of: event))
        return event
    }

    func note(in text: String) -> EventNote? {
        value(in: text, for: Self.notePurpose)
    }

    func text(of report: NodeReport) -> String {
        current.seal(report, for: Self.reportPurpose)
    }

    func report(in text: String) -> NodeReport? {
        value(in: text, for: Self.reportPurpose)
    }

    private func message(in event: StoredEvent, under seals: [Seal]) -> [UInt8]? {
        seals.compactMap { $0.openBytes(in: event.encryptedMessage, for: Self.purpose(of: event)) }.first
    }

    private func value<Value: Decodable>(in text: String, for purpose: String) -> Value? {
        ([current] + older).compactMap { seal -> Value? in seal.open(text, for: purpose) }.first
    }

    private func hash(_ content: some Sequence<UInt8>) -> String {
        Crypto.hmac(content, key: hashKey).prefix(Self.idSize).hex
    }

    private static func purpose(of event: StoredEvent) -> String {
        purpose(of: event.id, app: event.subscriber.app, corporation: event.subscriber.corporation)
    }

    private static func purpose(of id: String, app: AppID, corporation: String?) -> String {
        "event \(app) \(corporation ?? "") \(id)"
    }
}
