import Basics
import CurlClient
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import KeeperRegistry
import Localization
import Storage

/// Sends requests to the cluster's other nodes.
///
/// They arrive at `PeerResponder.respond`, and `PeerRequest` describes how the messages are protected.
struct PeerClient: Sendable {
    /// Allows one retry, because a node that rejects our timestamp replies with the time to use.
    private static let maxAttempts = 2
    /// Each node gets a third of the forwards, so that two unresponsive nodes leave room for a new leader.
    private static let forwardShares = 3
    /// The `ResourceBudget` reserves descriptors for two unresponsive nodes with these connections each.
    private static let controlConnectionsPerNode = 8
    private static let registryConnectionsPerNode = 2

    private let keyring: Keyring
    private let caFile: String?
    private let clock = PeerClock()

    // Each transport has its own queues, so that a flood of reports cannot delay a renewal or an operator's change.
    private let forwardTransport: PeerTransport
    private let renewalTransport = PeerTransport(curl: .shared, connectionsPerNode: Schedule.maxConcurrentSteps)
    private let controlTransport = PeerTransport(curl: .shared, connectionsPerNode: controlConnectionsPerNode)
    /// Two nodes that await each other's confirmations may be using all of their control connections.
    private let registryTransport = PeerTransport(curl: .shared, connectionsPerNode: registryConnectionsPerNode)

    /// Creates a client.
    ///
    /// `caFile` has the CA certificates for nodes that use TLS. Pass nil to use the system's.
    init(keyring: Keyring, cluster: String, caFile: String?, maxForwards: Int) {
        self.keyring = keyring.derived(for: PeerRequest.purpose(in: cluster))
        self.caFile = caFile
        forwardTransport = PeerTransport(
            curl: CurlClient(limit: maxForwards),
            connectionsPerNode: max(1, maxForwards / Self.forwardShares)
        )
    }

    /// Forwards a refresh, with a timeout of `Forward.timeout` per attempt.
    func send(_ forward: Forward) async throws(Message) -> RefreshResponse {
        let reply = try await ask(.refresh(forward.request), of: forward.node, timeout: forward.timeout)
        guard case .response(let response) = reply else {
            throw .forwardFailed(to: forward.node, because: PeerFailure("unexpected response"))
        }
        return response
    }

    /// Asks the leader to step down on behalf of a client.
    ///
    /// A request that may have arrived is not retried.
    func askToStepDown(
        _ leader: NodeStatus,
        to successor: NodeName?,
        for author: HistoryEntry.Author
    ) async throws(Message) -> StepDownOutcome {
        let timeout = LiveOperations.stepDownTimeout + Schedule.responseWait
        let operation = PeerRequest.Operation.stepDown(client: author.client, to: successor, address: author.address)
        let reply = try await ask(operation, of: leader, timeout: timeout)
        guard case .stepDown(let outcome) = reply else {
            throw .forwardFailed(to: leader, because: PeerFailure("unexpected response"))
        }
        return outcome
    }

    func askToTestFetches(_ leader: NodeStatus) async throws(Message) -> FetchTest? {
        guard case .fetchTest(let test) = try await ask(.testFetches, of: leader, timeout: FetchTest.timeout) else {
            throw .forwardFailed(to: leader, because: PeerFailure("unexpected response"))
        }
        return test
    }

    /// Asks a node for its status.
    ///
    /// Like a forwarded report, this uses a new connection, so it tests the link that a report needs.
    func status(of node: NodeStatus) async -> StatusResponse {
        do {
            let reply = try await exchange(.status, with: node, timeout: Schedule.statusTimeout)
            guard case .status(let status) = reply else { return .failed(PeerFailure("unexpected response")) }
            return .status(status)
        } catch {
            return .failed(error)
        }
    }

    /// Asks a node for a section of its status, and returns nil if it does not respond.
    func section(_ name: String, of node: NodeStatus) async -> String? {
        let reply = try? await ask(.section(name: name), of: node, timeout: Schedule.responseWait)
        guard case .section(let text) = reply else { return nil }
        return text
    }

    /// Asks a node to apply an entry, which it gets from the store or from `sender`.
    ///
    /// Returns false if the peer has not applied the change or does not respond.
    func hasApplied(
        _ header: RegistryEntry.Header,
        from sender: NodeName,
        at node: NodeStatus,
        timeout: Duration
    ) async -> Bool {
        let reply = try? await ask(.catchUp(header, from: sender), of: node, timeout: timeout)
        return reply == .caughtUp(true)
    }

    /// Asks a node for its `Registry.records(missingFrom:)`, and returns nil if it does not respond.
    func records(missingFrom digest: RegistryDigest, at node: NodeStatus, timeout: Duration) async -> [[UInt8]]? {
        let reply = try? await ask(.entries(missingFrom: digest), of: node, timeout: timeout)
        guard case .entries(let records) = reply else { return nil }
        return records.map(Array.init)
    }

    /// Asks a node whether it accepts any key of this client, and returns nil if it does not respond.
    func hasValidKey(of client: String, at node: NodeStatus, timeout: Duration) async -> Bool? {
        let reply = try? await ask(.hasValidKey(client: client), of: node, timeout: timeout)
        guard case .hasValidKey(let hasKey) = reply else { return nil }
        return hasKey
    }

    /// See `CallbackHost.askToDiscardEvents(of:at:)`.
    func discardEvents(of subscriber: Subscriber.ID, at node: NodeStatus) async -> Int? {
        let reply = try? await ask(.discardEvents(of: subscriber), of: node, timeout: PeerRequest.discardTimeout)
        guard case .discarded(let count) = reply else { return nil }
        return count
    }

    private func ask(
        _ operation: PeerRequest.Operation,
        of node: NodeStatus,
        timeout: Duration
    ) async throws(Message) -> PeerRequest.Reply {
        do {
            return try await exchange(operation, with: node, timeout: timeout)
        } catch {
            throw .forwardFailed(to: node, because: error)
        }
    }

    private func exchange(
        _ operation: PeerRequest.Operation,
        with node: NodeStatus,
        timeout: Duration
    ) async throws(PeerFailure) -> PeerRequest.Reply {
        var theirTime = clock.now

        for _ in 1...Self.maxAttempts {
            let request = PeerRequest(
                operation: operation,
                recipient: node.incarnation,
                recipientName: node.name,
                time: theirTime
            )
            let response = try await post(request, to: node, timeout: timeout)

            guard let reply: PeerRequest.Reply = keyring.decryptJSON(response.text, context: request.replyContext)
            else {
                let error =
                    response.status == 200
                    ? "the response is not encrypted with this node's cluster.secret" : "HTTP \(response.status)"
                throw PeerFailure(error)
            }
            switch reply {
            case .response, .status, .section, .stepDown, .fetchTest, .caughtUp, .entries, .hasValidKey, .discarded:
                return reply
            case .wrongTime(let correctTime): theirTime = correctTime
            case .wrongRecipient: throw PeerFailure("another process is now using its address")
            }
        }
        throw PeerFailure("the node keeps rejecting the request's timestamp")
    }

    private func post(
        _ request: PeerRequest,
        to node: NodeStatus,
        timeout: Duration
    ) async throws(PeerFailure) -> CurlResponse {
        do {
            var post = CurlRequest(
                try HTTPURL(node.address + PeerResponder.path),
                method: "POST",
                headers: ["Content-Type": "application/octet-stream"],
                body: Array(keyring.encryptJSON(request, context: PeerRequest.context).utf8),
                caFile: caFile
            )
            post.responseLimit = request.operation.maxReplyBytes
            return try await transport(for: request.operation).send(post, to: node, timeout: timeout)
        } catch let error as CurlError where error.cause == .tls {
            throw PeerFailure(error.description, isHandshakeFailure: true)
        } catch {
            throw PeerFailure("\(error)")
        }
    }

    private func transport(for operation: PeerRequest.Operation) -> PeerTransport {
        switch operation {
        case .refresh(let request): request.reason == .renewal ? renewalTransport : forwardTransport
        case .entries: registryTransport
        case .status, .section, .stepDown, .testFetches, .catchUp, .hasValidKey, .discardEvents: controlTransport
        }
    }
}
