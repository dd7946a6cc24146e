import Basics
package import FoundationEssentials
import KeeperConfiguration
package import KeeperCore
import Storage

/// The event metadata shown in the console.
package struct EventNote: Codable, Sendable {
    package let id: String
    package let app: AppID
    package let type: String
    package let receivedAt: Date
}

/// Derives event ids and encrypts events, so that access to the disk or Redis is not enough to read or forge them.
extension Keyring {
    static let noteContext = "note"

    /// Encrypts a push for storage.
    func encrypt(_ push: IncomingPush, receivedAt time: Date) -> Arrival {
        let app = push.app.id
        let id = push.eventID
        let context = Self.context(of: id, app: app, corporation: push.app.corporation)
        let text = encryptToBase64(push.message, context: context)
        let events = push.queued.map { StoredEvent(subscriber: $0, id: id, receivedAt: time, encryptedMessage: text) }

        var arrival = Arrival(eventID: id, events: events)
        let note = EventNote(id: id, app: app, type: push.head.type, receivedAt: time)
        arrival.note = encryptJSON(note, context: Self.noteContext)
        if let signature = push.plainSignature {
            let name = "signature \(app) \(signature.text)"
            arrival.signature = Arrival.Signature(
                alone: push.hash(of: name.utf8, with: signature.keys),
                withBody: push.hash(of: "\(name) \(id)".utf8, with: signature.keys)
            )
        }
        return arrival
    }

    /// Decrypts an event's message, or returns nil if it was encrypted with an unknown secret or for another account.
    func decryptMessage(in event: StoredEvent) -> [UInt8]? {
        decrypt(base64: event.encryptedMessage, context: Self.context(of: event))
    }

    /// Returns the event encrypted with the primary secret.
    ///
    /// Other nodes may not have our secondary secrets, such as the one this node used before joining the cluster.
    func reencrypted(_ event: StoredEvent) -> StoredEvent {
        guard let text = reencrypted(base64: event.encryptedMessage, context: Self.context(of: event)) else {
            return event
        }
        var event = event
        event.encryptedMessage = text
        return event
    }

    func decryptNote(_ text: String) -> EventNote? {
        decryptJSON(text, context: Self.noteContext)
    }

    private static func context(of event: StoredEvent) -> String {
        context(of: event.id, app: event.subscriber.app, corporation: event.subscriber.corporation)
    }

    static func context(of id: String, app: AppID, corporation: String?) -> String {
        "event \(app) \(corporation ?? "") \(id)"
    }
}

extension IncomingPush {
    private static let hashBytes = 16

    /// A hash of the whole message, apart from what changes in the retries of a payment notice.
    ///
    /// Tencent recommends deduplicating by sender and time, but distinct events can share both.
    fileprivate var eventID: String {
        let prefix = "event \(app.id) ".utf8
        guard head.payment != nil else { return hash(of: prefix + message, with: keys) }

        let id = hash(of: prefix + PaymentNotice.invariantPart(of: message), with: keys)
        return id.dropLast(StoredEvent.paymentSuffix.count) + StoredEvent.paymentSuffix
    }

    /// Returns a hash that cannot be used to test guesses about a message.
    ///
    /// Its key comes from the keys that WeChat has used, so nodes recognize a repeated push whichever `cluster.secret`
    /// they write with. Plain mode has no AES key and its token may be short, so the AppSecret is added there.
    fileprivate func hash(of content: some Sequence<UInt8>, with keys: CallbackKeys) -> String {
        let secrets = [keys.token, keys.aesKey ?? app.secret].compactMap { $0?.reveal() }
        let key = "wxkeeper event id \(secrets.joined(separator: " "))"
        return Crypto.hmac(content, key: key.utf8).prefix(Self.hashBytes).hex
    }
}
