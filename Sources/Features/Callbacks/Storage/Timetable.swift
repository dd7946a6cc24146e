import Basics
import FoundationEssentials
import GRDB
import KeeperConfiguration

/// What is due in the inbox.
///
/// Reading it visits every queue, so the inbox keeps it for as long as it is current. Times are Unix milliseconds.
struct Timetable {
    /// The unparsed rows, so that pushes do not wait for the database while the names are parsed.
    struct Reading {
        fileprivate let time: Int
        /// The earliest due time of each queue that has rows that are not offered.
        fileprivate let queues: [(name: String, due: Int)]
        fileprivate let lastOffer: Int?

        init(from db: Database, at now: Int) throws {
            time = now

            let earliest = """
                SELECT name, (SELECT min(due) FROM event WHERE isOffered = 0 AND queue = name) AS earliest
                FROM queue WHERE earliest IS NOT NULL
                """
            let rows = try Row.fetchCursor(db.cachedStatement(sql: earliest))
            queues = try Array(rows.map { (name: try $0.decode(atIndex: 0), due: try $0.decode(atIndex: 1)) })

            let latest = "SELECT max((SELECT max(due) FROM event WHERE isOffered = 1 AND queue = name)) FROM queue"
            lastOffer = try Int.fetchOne(db.cachedStatement(sql: latest))
        }
    }

    /// SQLite's count of changes starts again when the file is reopened, so it could miss one.
    private static let maxAge = Duration.seconds(30)

    /// The subscribers with due rows that are not offered.
    private(set) var due = DueQueues()
    private(set) var dueWaitingRooms: Set<Subscriber.ID> = []
    /// The latest time at which an offered row becomes ready for checks, or nil if there is no such row.
    let lastOffer: Int?

    private let changeCount: Int
    private let validity: Range<Int>

    /// - Parameter changeCount: The inbox's count of changes before the reading began.
    init(_ reading: Reading, changeCount: Int) {
        lastOffer = reading.lastOffer
        self.changeCount = changeCount
        let laterTimes = reading.queues.map(\.due).filter { $0 > reading.time }
        validity = reading.time..<laterTimes.reduce(reading.time + Int(Self.maxAge.milliseconds), min)

        for queue in reading.queues where queue.due <= reading.time {
            guard let subscriber = Subscriber.ID(queueName: queue.name) else { continue }
            if subscriber.isWaitingRoom {
                dueWaitingRooms.insert(subscriber)
            } else {
                due.insert(subscriber, hasNewEvents: queue.due <= 0)
            }
        }
    }

    /// Whether nothing has been written, and no other queue has come due.
    func isCurrent(changeCount: Int, at now: Int) -> Bool {
        changeCount == self.changeCount && validity.contains(now)
    }
}
