public import CurlClient
internal import Foundation
public import KeeperCore
public import Logging

/// The sealed body of `POST /internal/refresh`.
struct ForwardMessage: Codable {
    static let path = "/internal/refresh"

    var request: RefreshRequest
    /// No other process accepts the message, since only this one remembers its nonce.
    var recipient: Incarnation
    /// The sender's guess at the recipient's `ReplayGuard.now`.
    var time: Int64
    var nonce = UUID()
}

/// The sealed body of the response.
enum ForwardReply: Codable, Equatable {
    case answer(RefreshAnswer)
    /// The message is too old or too new for a clock that reads `now`.
    case wrongTime(now: Int64)
    case rejected(reason: String)
}

/// Passes refresh requests on to the leader.
///
/// Whatever else may listen at the leader's address learns nothing and is not believed: both directions are sealed, and
/// a reply is bound to its request.
public struct HTTPForwarder: Sendable {
    private static let longestReply = 64 * 1024

    private let secret: ClusterSecret
    private let client: CurlClient
    private let authorityFile: String?
    private let log: RateLimitedLog
    var clock: @Sendable () -> Int64 = { ReplayGuard.now }

    private struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// Sends through `client`.
    /// - Parameter authorityFile: PEM certificates to trust instead of the system's, for nodes reached by TLS.
    public init(secret: ClusterSecret, client: CurlClient, authorityFile: String? = nil, logger: Logger) {
        (self.secret, self.client, self.authorityFile, log) = (secret, client, authorityFile, RateLimitedLog(logger))
    }

    /// The leader's answer; nil, with the reason in the log, if no authentic answer came in time.
    public func forward(_ forward: Forward, before deadline: ContinuousClock.Instant) async -> RefreshAnswer? {
        do {
            var reply = try await send(forward, time: clock(), before: deadline)
            if case .wrongTime(let now) = reply { reply = try await send(forward, time: now, before: deadline) }
            switch reply {
            case .answer(let answer): return answer
            case .wrongTime: throw Failure(description: "the request arrived too late")
            case .rejected(let reason): throw Failure(description: reason)
            }
        } catch {
            let leader = forward.leader
            if !Task.isCancelled { log.warn("cannot forward to \(leader.name) at \(leader.address): \(error)") }
            return nil
        }
    }

    private func send(
        _ forward: Forward, time: Int64, before deadline: ContinuousClock.Instant
    ) async throws -> ForwardReply {
        let message = ForwardMessage(request: forward.request, recipient: forward.leader.incarnation, time: time)
        let address = forward.leader.address
        let request = try HTTPRequest(
            RequestURL(String(address.dropLast(address.hasSuffix("/") ? 1 : 0)) + ForwardMessage.path), method: .post,
            headers: [HTTPRequest.Header("Content-Type", "application/octet-stream")],
            body: secret.seal(message, as: .request), bodyLimit: Self.longestReply, authorityFile: authorityFile)
        let response = try await client.exchange(request, before: deadline)
        guard let reply: ForwardReply = secret.open(response.body, as: .reply(to: message.nonce)) else {
            throw Failure(
                description: "the answer (HTTP \(response.status)) is not from a node of this cluster; "
                    + "check the leader's node.advertise")
        }
        return reply
    }
}
