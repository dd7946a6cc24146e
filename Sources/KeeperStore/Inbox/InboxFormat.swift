import Basics
import FoundationEssentials
import KeeperCore

/// The figures that both kinds of inbox keep to; `inbox.lua` has them too.
enum InboxFormat {
    /// 微信小店 repeats a push for more than three and a half hours, and a timestamp is good for four.
    static let markLife = Duration.seconds(5 * 3600)
    /// For how long a queue's last failure and its losses are remembered.
    static let troubleLife = Duration.seconds(3 * 86_400)
    /// What an event costs in each queue beyond its text, in bytes.
    static let eventOverhead = 256
    static let markBytes = 128
    /// Marks get the size limit divided by this; beyond that the oldest are forgotten early.
    static let markShareDivisor = 4
    static let maxClaimBytes = 1 << 20
    /// More than one `add` can bring, which is a hundred events for 32 subscribers each.
    static let maxRemovalsAtOnce = 4000
    static let maxReportedQueues = 500
    static let maxNotes = 100
}

// Whoever can write to Redis may have written what these read.

extension Subscriber.ID {
    init?(queueName: String) {
        let parts = queueName.utf8.split(separator: UInt8(ascii: "/"))
        let arePlain = parts.allSatisfy { $0.count <= 64 && $0.allSatisfy(\.isUnreserved) }
        guard parts.count == 2, arePlain else { return nil }
        self.init(app: AppID(String(utf8: parts[0])), name: String(utf8: parts[1]))
    }
}

extension DeliveryFailure {
    private static let maxStoredBytes = 64

    var storedText: String { String(utf8: JSON.encode(self)) }

    init?(storedText: String) {
        guard storedText.utf8.count <= Self.maxStoredBytes else { return nil }
        guard let failure = try? JSON.decode(Self.self, from: storedText.utf8) else { return nil }
        self = failure
    }
}

extension Date {
    package var storedMilliseconds: Int { Int((timeIntervalSince1970 * 1000).rounded()) }

    /// Nil for zero, which stands for no time, and for what lies centuries ahead.
    init?(storedMilliseconds: Int) {
        guard (1...1 << 43).contains(storedMilliseconds) else { return nil }
        self.init(timeIntervalSince1970: Double(storedMilliseconds) / 1000)
    }
}
