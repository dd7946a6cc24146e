internal import NIOCore

/// The callers' open connections: what each is doing since when, and which of them must go.
///
/// Promises: at most `most` stay open as long as one of them waits for its caller; the one that waits longest goes
/// first. A caller that sends its request drop by drop waits from its first byte on, so it cannot put that off. One
/// address has at most `mostOfOne`, whatever they are doing: the others always find room.
struct ConnectionTable {
    /// What a connection is doing.
    enum Phase: Equatable {
        /// Nothing is asked. Can transition to: `head`, when a byte comes.
        case quiet
        /// A request has begun, and its head is not complete. Can transition to: `body`, when it is.
        case head
        /// The head is complete, the body is not. Can transition to: `answering`, when it is; `sending`.
        case body
        /// We owe an answer; how long that may take is the endpoint's to say. Can transition to: `sending`.
        case answering
        /// The answer has begun and the caller has not taken all of it. Can transition to: `quiet`; `answering` or
        /// `body`, when the next request was sent ahead.
        case sending

        /// For how long it may last; nil where something else limits it.
        var limit: TimeAmount? {
            switch self {
            case .quiet: ConnectionTable.longestQuiet
            case .answering: nil
            case .head: .seconds(10)
            case .body, .sending: .seconds(30)
            }
        }

        /// Whether it is the caller that has to go on, with a request that nobody works for yet.
        var canBeLetGo: Bool { self == .quiet || self == .head }
    }

    private struct Entry {
        let address: NetworkAddress
        var phase: Phase
        var since: NIODeadline
        /// Since when it can be let go, as a place in the queue; nil if it cannot.
        var turn: Int?
    }

    /// A connection that can be let go, as it stands in the queue.
    typealias Place = (number: Int, turn: Int, address: NetworkAddress)

    /// A connection on which nothing is asked for so long is closed.
    static let longestQuiet: TimeAmount = .seconds(75)

    let most: Int
    /// Three quarters: a load balancer is one address, and may be the only one there is.
    var mostOfOne: Int { most - most / 4 }

    private var entries: [Int: Entry] = [:]
    /// How many connections each address has.
    private var counts: [NetworkAddress: Int] = [:]
    /// Those that can be let go, the longest idle first; entries whose turn is another are out of date.
    private(set) var queue = CircularBuffer<Place>()
    private var lastTurn = 0

    init(most: Int) { self.most = most }

    mutating func open(_ number: Int, from address: NetworkAddress, at now: NIODeadline) {
        entries[number] = Entry(address: address, phase: .quiet, since: now)
        counts[address, default: 0] += 1
        queueUp(number)
    }

    mutating func close(_ number: Int) {
        guard let address = entries.removeValue(forKey: number)?.address, let count = counts[address] else { return }
        counts[address] = count == 1 ? nil : count - 1
    }

    mutating func enter(_ phase: Phase, _ number: Int, at now: NIODeadline) {
        guard let old = entries[number]?.phase, old != phase else { return }
        entries[number]?.phase = phase
        entries[number]?.since = now
        if !phase.canBeLetGo {
            entries[number]?.turn = nil
        } else if !old.canBeLetGo {
            queueUp(number)
        }
    }

    /// A quiet connection was used, and is quiet again; or of what is being sent a whole answer was taken.
    mutating func use(_ number: Int, at now: NIODeadline) {
        guard let phase = entries[number]?.phase, [.quiet, .sending].contains(phase) else { return }
        entries[number]?.since = now
        if phase == .quiet { queueUp(number) }
    }

    /// One connection that goes so that another finds room; nil if there is room, or none can go.
    /// - Parameters:
    ///   - number: the one that has just come, or is idle again; where its address has too many, one of those goes.
    ///   - wasUsed: whether a quiet one was used since this was last asked.
    mutating func makeRoom(for number: Int, at now: NIODeadline, wasUsed: (Int) -> Bool) -> Int? {
        guard let address = entries[number]?.address else { return nil }
        if counts[address, default: 0] > mostOfOne { return letGo(of: { $0 == address }, at: now, wasUsed) }
        return entries.count > most ? letGo(of: { _ in true }, at: now, wasUsed) : nil
    }

    private mutating func letGo(
        of isMeant: (NetworkAddress) -> Bool, at now: NIODeadline, _ wasUsed: (Int) -> Bool
    ) -> Int? {
        while let first = queue.first, entries[first.number]?.turn != first.turn { queue.removeFirst() }
        var used: [Int] = []
        defer { for number in used { use(number, at: now) } }
        var index = queue.startIndex
        while index < queue.endIndex {
            let place = queue[index]
            index = queue.index(after: index)
            guard isMeant(place.address), entries[place.number]?.turn == place.turn else { continue }
            guard wasUsed(place.number) else {
                close(place.number)
                return place.number
            }
            used.append(place.number)
        }
        return nil
    }

    /// The connections whose time is over; they go.
    ///
    /// Returns those whose callers have been too slow, and those on which nothing was asked.
    mutating func overdue(at now: NIODeadline) -> (slow: [Int], quiet: [Int]) {
        let overdue = entries.filter { _, entry in entry.phase.limit.map { now - entry.since > $0 } ?? false }
        for number in overdue.keys { close(number) }
        let quiet = overdue.filter { $0.value.phase == .quiet }.map(\.key)
        return (overdue.filter { $0.value.phase != .quiet }.map(\.key), quiet)
    }

    private mutating func queueUp(_ number: Int) {
        guard let address = entries[number]?.address else { return }
        lastTurn += 1
        entries[number]?.turn = lastTurn
        queue.append((number, lastTurn, address))
        // What is out of date goes before it is more than what is not.
        guard queue.count > 2 * entries.count + 64 else { return }
        queue = CircularBuffer(queue.filter { entries[$0.number]?.turn == $0.turn })
    }
}
