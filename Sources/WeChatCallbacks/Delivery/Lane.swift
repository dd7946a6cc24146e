import Basics
import FoundationEssentials
import KeeperCore

/// Decides when one subscriber's events are claimed and sent, without a clock or I/O.
struct Lane {
    enum Source {
        case disk
        case redis
    }

    /// How often a node looks for due events.
    static let pollPeriod = Duration.milliseconds(100)
    /// After this many, the lane pauses for the rest of the second, or it would spin on a subscriber that is down.
    private static let maxFailuresPerSecond = 48
    /// Claims take turns at what they try first, so that no kind of event can starve another.
    private static let turns: [(sources: [Source], first: Claim.Kind)] = [
        ([.redis, .disk], .new), ([.disk, .redis], .retries), ([.disk, .redis], .new), ([.redis, .disk], .retries),
    ]

    private var window = SendWindow<StoredEvent>()
    private var nextPoll = Date.distantPast
    private var turn = 0
    private var failureCount = 0
    /// The second that `failureCount` is for.
    private var failureSecond = 0
    /// Whether the last request has timed out.
    private(set) var isHanging = false

    /// Where the next claim looks, in order, and what it takes first.
    var nextTurn: (sources: [Source], first: Claim.Kind) { Self.turns[turn] }

    /// Whether it has nothing to send or to wait for.
    var isIdle: Bool { window.isEmpty }

    /// How many events to claim now.
    func room(at now: Date) -> Int {
        let isResting = failureCount >= Self.maxFailuresPerSecond && now.unixSeconds == failureSecond
        // A claim costs the store about the same for one event as for eight.
        let isWorthAClaim = window.room >= window.width / 2 || now >= nextPoll
        return isWorthAClaim && !isResting ? window.room : 0
    }

    /// Takes the events that a claim has brought.
    mutating func add(_ events: [StoredEvent], at now: Date) {
        nextPoll = now + Self.pollPeriod.inSeconds
        if !events.isEmpty {
            turn = (turn + 1) % Self.turns.count
        }
        window.add(events, receivedAt: \.receivedAt, at: now)
    }

    /// The event to send now, if any, which stays open until `finish`.
    mutating func next(at now: Date) -> StoredEvent? {
        window.next(at: now)
    }

    mutating func finish(_ eventID: String, failure: DeliveryFailure?, at now: Date) {
        window.finish(eventID, isDelivered: failure == nil, at: now)
        isHanging = failure == .timedOut
        guard failure != nil else { return }

        if now.unixSeconds != failureSecond {
            failureCount = 0
            failureSecond = now.unixSeconds
        }
        failureCount += 1
    }
}
