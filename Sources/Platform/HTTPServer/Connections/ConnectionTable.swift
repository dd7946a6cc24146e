import Basics
import NIOCore
import Synchronization

/// Tracks the open connections, and evicts from the heaviest users when the limit is reached.
///
/// There are no quotas until the table is full, so one large farm of PHP workers may use all of it. Once it is full,
/// each client is entitled to an equal share. All unauthenticated callers together get one such share, which is divided
/// by address.
final class ConnectionTable: Sendable {
    /// A connection and a snapshot of its usage.
    ///
    /// The live value could change during a sort.
    private struct Candidate {
        let connection: Connection
        let usage: Connection.Usage
    }

    private let limit: Int
    private let connections = Mutex<[ObjectIdentifier: Connection]>([:])

    init(limit: Int) {
        self.limit = limit
    }

    var count: Int { connections.withLock { $0.count } }

    /// Returns the channel's connection, or nil once the channel has closed.
    func connection(of channel: any Channel) -> Connection? {
        connections.withLock { $0[ObjectIdentifier(channel)] }
    }

    /// Tracks a connection until it closes, and returns how many others were evicted to make room for it.
    ///
    /// Adding the same connection again has no effect.
    func add(_ connection: Connection) -> Int {
        let id = ObjectIdentifier(connection.channel)
        guard self.connection(of: connection.channel) == nil else { return 0 }
        let evicted = connections.withLock { connections in
            let evicted = connections.count < limit ? [] : makeRoom(in: &connections)
            connections[id] = connection
            return evicted
        }
        connection.channel.closeFuture.whenComplete { _ in
            self.connections.withLock { $0[id] = nil }
        }
        for connection in evicted {
            connection.channel.close(promise: nil)
        }
        return evicted.count
    }

    func closeAll() {
        for connection in connections.withLock({ $0.values }) {
            connection.channel.close(promise: nil)
        }
    }

    func closeUnauthenticated() {
        for connection in connections.withLock({ $0.values }) where connection.usage.client == nil {
            guard connection.markForEviction() else { continue }
            connection.channel.close(promise: nil)
        }
    }

    /// Frees a sixteenth of the table at once, so that a flood of new connections rarely triggers a sort.
    private func makeRoom(in connections: inout [ObjectIdentifier: Connection]) -> [Connection] {
        let goal = limit * 15 / 16
        var evicted: [Connection] = []
        for connection in Self.byPriority(Array(connections.values)).reversed() {
            guard connections.count > goal else { break }
            guard connection.markForEviction() else { continue }
            connections[ObjectIdentifier(connection.channel)] = nil
            evicted.append(connection)
        }
        return evicted
    }

    /// Sorts connections so that the first one to evict comes last.
    private static func byPriority(_ connections: [Connection]) -> [Connection] {
        let candidates = connections.map { Candidate(connection: $0, usage: $0.usage) }
        var byClient: [String: [Candidate]] = [:]
        var unauthenticatedByAddress: [IPAddress: [Candidate]] = [:]
        for candidate in candidates.sorted(by: { $0.usage.lastUse > $1.usage.lastUse }) {
            if let client = candidate.usage.client {
                byClient[client, default: []].append(candidate)
            } else {
                unauthenticatedByAddress[candidate.connection.peerAddress, default: []].append(candidate)
            }
        }
        let unauthenticated = interleaved(Array(unauthenticatedByAddress.values))
        return interleaved(Array(byClient.values) + [unauthenticated]).map(\.connection)
    }

    /// Interleaves the queues round-robin, so that the surplus of the longest queue comes last.
    ///
    /// Each round is ordered by most recent use, so a flood from many addresses cannot evict a new connection by
    /// chance.
    private static func interleaved(_ queues: [[Candidate]]) -> [Candidate] {
        let numbered = queues.flatMap { $0.enumerated() }
        let sorted = numbered.sorted { first, second in
            guard first.offset == second.offset else { return first.offset < second.offset }
            return first.element.usage.lastUse > second.element.usage.lastUse
        }
        return sorted.map(\.element)
    }
}
