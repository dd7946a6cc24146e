package import Basics
import CurlClient
import FoundationEssentials
package import KeeperCore
package import KeeperMessages
import KeeperStore
package import Logging
import Synchronization

/// The keys that all nodes of a cluster share; only a pass is valid in another cluster with the same secret.
package struct ClusterSecret: Sendable, CustomReflectable {
    fileprivate let seal: Seal
    /// Independent of the cluster's name, so that passes outlive a single node's becoming a cluster.
    package let passKey: [UInt8]
    private let root: [UInt8]
    private let fingerprints: [UInt8]

    package init(_ secret: Secret, cluster: String) {
        seal = Seal(secret: secret, cluster: cluster)
        passKey = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper pass")
        root = Crypto.deriveKey(from: secret.reveal().utf8, purpose: "wxkeeper cluster \(cluster)")
        fingerprints = Crypto.deriveKey(from: root, purpose: "fingerprint")
    }

    /// 32 bytes for one purpose; nodes of different versions must agree on its name.
    package func key(for purpose: String) -> [UInt8] { Crypto.deriveKey(from: root, purpose: purpose) }

    /// What may be shown of a token.
    package func fingerprint(of token: Token) -> Fingerprint {
        Fingerprint(Crypto.hmac(token.secret.utf8, key: fingerprints).prefix(8).hex)
    }

    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// Both ends of `POST /internal/refresh`, by which a node passes a refresh on to the leader or asks for an inventory.
///
/// Whatever else listens at the other node's address learns nothing and cannot answer: both directions are sealed, a reply
/// is bound to its request, and a request is accepted once, by one process.
package final class Peers: Sendable {
    package static let path = "/internal/refresh"
    /// In bytes.
    package static let longestRequest = 2048

    enum Question: Codable {
        case refresh(RefreshRequest)
        case inventory
        case inventoryDigest

        /// In bytes; an inventory takes up to 250 for each of 30 000 apps and clients.
        var longestReply: Int {
            guard case .inventory = self else { return 1 << 20 }
            return 16 << 20
        }
    }

    struct Envelope: Codable {
        var question: Question
        var recipient: Incarnation
        /// The sender's estimate of the recipient's clock.
        var time: Instant
        var nonce = UInt64.random(in: 0 ... .max)
    }

    enum Reply: Codable, Equatable {
        case answer(RefreshAnswer)
        case inventory(Inventory)
        case inventoryDigest(Fingerprint)
        case wrongTime(now: Instant)
    }

    /// A message is valid this long before and after its time.
    private static let window = Duration.seconds(60)
    /// Beyond this many in a generation, messages are rejected rather than forgotten.
    private static let mostNonces = 1 << 20
    /// A difference must be on the page within ten seconds, even if all that can be said is that there is one.
    private static let inventoryTimeout = Duration.seconds(5)

    private let seal: Seal
    private let caFile: String?
    private let start = (wall: Instant.seconds(Date.now.timeIntervalSince1970), boot: ContinuousClock.now)
    /// Two generations, each at least as long as a message is valid.
    private let nonces = Mutex((current: Set<UInt64>(), previous: Set<UInt64>(), since: Instant.origin))

    /// Roughly the time since 1970; never set back, which would make forgotten messages valid again.
    var now: Instant { start.wall + (.now - start.boot) }

    /// - Parameter caFile: the authorities for nodes reached by TLS; nil means the system's.
    package init(secret: ClusterSecret, caFile: String? = nil) { (seal, self.caFile) = (secret.seal, caFile) }

    // MARK: Asking

    /// Sends the request, and waits at most `Forward.timeout` for each of at most two replies.
    package func send(_ forward: Forward) async throws(Message) -> RefreshAnswer {
        let reply = try await ask(.refresh(forward.request), of: forward.node, timeout: forward.timeout)
        guard case .answer(let answer) = reply else { throw .forwardFailed(to: forward.node, error: "wrong reply") }
        return answer
    }

    /// Asks a node for the hashes of its apps and clients.
    package func inventory(of node: Member) async throws(Message) -> Inventory {
        let reply = try await ask(.inventory, of: node, timeout: Self.inventoryTimeout)
        guard case .inventory(let inventory) = reply else { throw .forwardFailed(to: node, error: "wrong reply") }
        return inventory
    }

    /// Asks a node for what its heartbeats would say about its inventory; nil if it does not answer.
    package func inventoryDigest(of node: Member) async -> Fingerprint? {
        let reply = try? await ask(.inventoryDigest, of: node, timeout: Schedule.answerWait)
        guard case .inventoryDigest(let digest) = reply else { return nil }
        return digest
    }

    private func ask(_ question: Question, of node: Member, timeout: Duration) async throws(Message) -> Reply {
        var (time, failure) = (now, "")
        do {
            let url = try HTTPURL(node.address + Self.path)
            for _ in 1...2 {
                let message = Envelope(question: question, recipient: node.incarnation, time: time)
                var post = CurlRequest(
                    url,
                    method: "POST",
                    headers: ["Content-Type": "application/octet-stream"],
                    body: Array(seal.seal(message, for: "request").utf8),
                    caFile: caFile
                )
                post.responseLimit = question.longestReply
                let response = try await CurlClient.shared.send(post, timeout: timeout)
                failure = "HTTP \(response.status)"
                guard let reply: Reply = seal.open(response.text, for: "reply \(message.nonce)") else { break }
                guard case .wrongTime(let theirs) = reply else { return reply }
                time = theirs
            }
        } catch {
            failure = "\(error)"
        }
        throw .forwardFailed(to: node, error: failure)
    }

    // MARK: Answering

    /// The sealed reply; nil unless the body is a fresh request from a node of this cluster to this process.
    package func answer(_ body: [UInt8], provider: any Provider, logger: Logger) async -> [UInt8]? {
        guard body.count <= Self.longestRequest, body.allSatisfy(\.isVisible),
            let message: Envelope = seal.open(String(utf8: body), for: "request"),
            message.recipient == provider.state.me.incarnation
        else { return nil }
        let now = now
        var reply = Reply.wrongTime(now: now)
        if (now - Self.window...now + Self.window).contains(message.time) {
            guard isNew(message.nonce, at: now) else { return nil }
            switch message.question {
            case .refresh(let request):
                logger.debug(
                    "forwarded refresh",
                    metadata: ["app.id": "\(request.credentialID)", "request": "\(request.trace ?? "")"]
                )
                reply = .answer(await provider.refresh(request, isForwarded: true))
            case .inventory: reply = .inventory(provider.inventory)
            case .inventoryDigest: reply = .inventoryDigest(provider.inventoryDigest)
            }
        }
        return Array(seal.seal(reply, for: "reply \(message.nonce)").utf8)
    }

    private func isNew(_ nonce: UInt64, at now: Instant) -> Bool {
        nonces.withLock { nonces in
            if now - nonces.since > Self.window * 2 { nonces = (current: [], previous: nonces.current, since: now) }
            guard nonces.current.count < Self.mostNonces, !nonces.previous.contains(nonce) else { return false }
            return nonces.current.insert(nonce).inserted
        }
    }
}
