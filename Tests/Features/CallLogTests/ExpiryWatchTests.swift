import Alarms
import Basics
import FoundationEssentials
import KeeperConfiguration
import Testing

@testable import CallLog

@Suite struct ExpiryWatchTests {
    private static let now = 1_800_000_000
    private static let day = 86_400

    private var watch = ExpiryWatch()

    @Test(arguments: [(7, 6, true), (8, 0, false), (0, 0, false), (1, 7, false), (1, nil, false)])
    mutating func `a client is reported in its last week, if it was used within a week`(
        daysLeft: Int,
        daysIdle: Int?,
        isReported: Bool
    ) {
        #expect(subjects(daysLeft: daysLeft, daysIdle: daysIdle) == (isReported ? ["guest"] : []))
    }

    @Test mutating func `the alarm stays while the uses cannot be read`() {
        _ = subjects(daysLeft: 1, daysIdle: 0)

        #expect(subjects(daysLeft: 1, daysIdle: nil) == ["guest"])
    }

    @Test mutating func `of too many clients, the one that expires first is reported`() {
        var uses: [[UInt8]: [ClientKeyUse]] = [:]
        let clients = (100...200).map { number in
            var client = Client(id: "guest\(number)", key: Secret("key\(number)"), apps: nil, permissions: [.read])
            client.expiry = Self.now + (number == 200 ? 1 : 5) * Self.day
            uses[client.keys[0].digest] = [ClientKeyUse(address: .unspecified, at: Date(unixSeconds: Self.now))]
            return client
        }

        #expect(watch.alarms(about: clients, keyUses: uses, at: Self.now).first?.subject.name == "guest200")
    }

    private mutating func subjects(daysLeft: Int, daysIdle: Int?) -> [String?] {
        var client = Client(id: "guest", key: Secret("key"), apps: nil, permissions: [.read])
        client.expiry = Self.now + daysLeft * Self.day
        var uses: [[UInt8]: [ClientKeyUse]] = [:]
        if let daysIdle {
            let time = Date(unixSeconds: Self.now - daysIdle * Self.day)
            uses[client.keys[0].digest] = [ClientKeyUse(address: .unspecified, at: time)]
        }

        let expiring = ExpiryWatch.expiring(among: [client], at: Self.now)
        return watch.alarms(about: expiring, keyUses: uses, at: Self.now).map(\.subject.name)
    }
}
