import Basics
import NIOCore
import Synchronization

/// Open connections; when there are too many, it closes some of whoever has the most.
///
/// Nobody is limited while there is room, so one large farm of PHP workers may use it all. Once the table is full,
/// every client is entitled to an equal share, and so are all strangers together. Among themselves, strangers share
/// by address.
final class ConnectionTable: Sendable {
    /// A connection with its usage at one moment; the live one could change in the middle of a sort.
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

    /// Nil once the channel has been closed.
    func connection(of channel: any Channel) -> Connection? {
        connections.withLock { $0[ObjectIdentifier(channel)] }
    }

    /// Adds a connection until it closes, and returns how many others were closed to make room for it.
    ///
    /// Adding it again does nothing.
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

    /// Frees a sixteenth of the table, so that a flood of new connections seldom pays for the sorting.
    private func makeRoom(in connections: inout [ObjectIdentifier: Connection]) -> [Connection] {
        let goal = limit * 15 / 16
        var evicted: [Connection] = []
        for connection in Self.byEntitlement(Array(connections.values)).reversed() {
            guard connections.count > goal else { break }
            guard connection.markForEviction() else { continue }
            connections[ObjectIdentifier(connection.channel)] = nil
            evicted.append(connection)
        }
        return evicted
    }

    /// Sorts connections from the one that is most entitled to stay to the one that should go first.
    private static func byEntitlement(_ connections: [Connection]) -> [Connection] {
        let candidates = connections.map { Candidate(connection: $0, usage: $0.usage) }
        var ofClients: [String: [Candidate]] = [:]
        var ofStrangers: [IPAddress: [Candidate]] = [:]
        for candidate in candidates.sorted(by: { $0.usage.lastUse > $1.usage.lastUse }) {
            if let client = candidate.usage.client {
                ofClients[client, default: []].append(candidate)
            } else {
                ofStrangers[candidate.connection.peerAddress, default: []].append(candidate)
            }
        }
        let strangers = takingTurns(Array(ofStrangers.values))
        return takingTurns(Array(ofClients.values) + [strangers]).map(\.connection)
    }

    /// The first of every queue, then the second of every queue, and so on; the longest queue's surplus comes last.
    ///
    /// Within a turn the most recent comes first, so a flood from many addresses cannot hit a newcomer by chance.
    private static func takingTurns(_ queues: [[Candidate]]) -> [Candidate] {
        let numbered = queues.flatMap { $0.enumerated() }
        let sorted = numbered.sorted { first, second in
            guard first.offset == second.offset else { return first.offset < second.offset }
            return first.element.usage.lastUse > second.element.usage.lastUse
        }
        return sorted.map(\.element)
    }
}
