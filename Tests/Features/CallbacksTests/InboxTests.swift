import FoundationEssentials
import KeeperConfiguration
import TestSupport
import Testing

@testable import Callbacks

@Suite(.throttled) struct InboxTests {
    @Test func `an offered row is not delivered from the disk until it is taken back`() async throws {
        try await withInbox { inbox, _ in
            try await inbox.add(events: [event(1)], isOffered: true)
            try await eventually("the row is due for a check") {
                try await inbox.offeredPositions(in: CheckSchedule.Round(maxAge: .seconds(60), subscribers: [])) == [1]
            }
            #expect(try await inbox.claim(Claim(limit: 9), from: crm) == [])

            try await inbox.apply([.markNotOffered(event(1).key)])
            #expect(try await inbox.summary().queues[crm]?.unqueuedCount == 1)
            #expect(try await inbox.claim(Claim(limit: 9), from: crm).numbers == [1])
        }
    }

    @Test func `a full inbox drops and counts the oldest events in the largest queue`() async throws {
        try await withInbox(maxBytes: 100_000) { inbox, _ in
            try await inbox.add(events: [event(0, for: bot, at: .now - 99)])
            try await inbox.add(events: (1...12).map { event($0, size: 10_000, at: .now - 50 + Double($0)) })

            #expect(try await inbox.claim(Claim(limit: 99), from: crm).numbers == Array(4...12))
            #expect(try await inbox.summary().queues.mapValues(\.lostCount) == [crm: 3, bot: 0])
        }
    }

    @Test func `receipts use at most a quarter of the size limit`() async throws {
        try await withInbox(maxBytes: 51_200) { inbox, _ in
            for batch in 0..<5 {
                let events = try await inbox.add(events: (0..<100).map { event(batch * 100 + $0) })
                try await inbox.apply(events.map { .settle(.delivered($0.key)) })
            }
            try await inbox.add(events: [])

            #expect(try await inbox.summary().bytes == 12_800)
        }
    }

    @Test func `expired events count as lost, and discarded ones do not`() async throws {
        try await withInbox { inbox, _ in
            try await inbox.add(events: [event(1, at: .now - 14 * 86_400 - 1), event(2)])
            try await inbox.expire(at: .now)

            #expect(try await inbox.discard(crm) == 1)
            #expect(try await inbox.summary().queues[crm]?.lostCount == 1)
        }
    }

    @Test func `a clock that was set back does not strand a row`() async throws {
        try await withInbox { inbox, _ in
            try await inbox.add(events: [event(1)])
            try await inbox.apply([.settle(.postponed(event(1).key, by: .seconds(86_400)))])
            try await inbox.expire(at: .now)

            #expect(try await inbox.dueQueues().all == [crm])
        }
    }

    @Test func `a clock that jumps forward is believed only after 14 days`() {
        let day: TimeInterval = 86_400
        let start = ContinuousClock.now
        let date = Date(timeIntervalSince1970: 0)
        var clock = ExpiryClock()
        _ = clock.time(given: date, at: start)

        #expect(clock.time(given: date + 30 * day, at: start + .seconds(day)) == date + day)
        #expect(clock.time(given: date + 43 * day, at: start + .seconds(14 * day)) == date + 43 * day)
    }

    @Test func `a large inbox is not rebuilt, because pushes would wait`() async throws {
        try await withInbox { inbox, folder in
            // A rebuild changes the schema cookie in SQLite's header.
            let cookie = { FileManager.default.contents(atPath: "\(folder)/inbox.sqlite")?[40..<44] }
            let events = try await inbox.add(events: (1...25).map { event($0, size: 400_000) })
            let original = cookie()
            try await inbox.eraseDeletedData()
            #expect(cookie() == original)

            try await inbox.apply(events.map { .settle(.delivered($0.key)) })
            try await inbox.eraseDeletedData()
            #expect(cookie() != original)
        }
    }

    @Test func `a drained inbox releases its disk space`() async throws {
        try await withInbox { inbox, folder in
            let events = try await inbox.add(events: (1...20).map { event($0, size: 100_000) })
            try await inbox.apply(events.map { .settle(.delivered($0.key)) })
            await inbox.close()

            let attributes = try FileManager.default.attributesOfItem(atPath: folder + "/inbox.sqlite")
            #expect(try #require(attributes[.size] as? UInt64) < 1 << 20)
        }
    }

    @Test(arguments: [false, true])
    func `events survive when their files are deleted or replaced with copies`(isCopied: Bool) async throws {
        try await withInbox { inbox, folder in
            try await inbox.add(events: [event(1)])
            for name in try FileManager.default.contentsOfDirectory(atPath: folder) {
                let path = "\(folder)/\(name)"
                try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
                if isCopied {
                    try FileManager.default.copyItem(atPath: path + ".old", toPath: path)
                }
                try FileManager.default.removeItem(atPath: path + ".old")
            }
            try await inbox.add(events: [event(2)])
            await inbox.close()

            let reopened = Inbox(folder: folder, maxBytes: inbox.maxBytes)
            #expect(try await reopened.claim(Claim(limit: 9), from: crm).numbers == [1, 2])
        }
    }

    @Test func `events are recovered from a partly corrupt file, even if the node restarts first`() async throws {
        try await withInbox { inbox, folder in
            try await inbox.add(events: [event(1)])
            await inbox.close()
            // The notes table is created last, so it occupies the last page.
            let file = URL(filePath: folder + "/inbox.sqlite")
            var bytes = try Data(contentsOf: file)
            bytes[bytes.count - 4096] = 0xff
            try bytes.write(to: file)

            let reopened = Inbox(folder: folder, maxBytes: inbox.maxBytes)
            try #require((try? await reopened.recentNotes()) == nil)
            await reopened.close()

            let restarted = Inbox(folder: folder, maxBytes: inbox.maxBytes)
            #expect(try await restarted.claim(Claim(limit: 9), from: crm).numbers == [1])
        }
    }

    @Test(arguments: [1, 6, 33, 60], [false, true])
    func `damage costs only the events that it hits`(number: Int, isTruncated: Bool) async throws {
        try await withInbox { inbox, folder in
            let events = (1...60).map { number in
                var event = event(number, size: 700)
                event.encryptedMessage += "<\(number)>"
                return event
            }
            try await inbox.add(events: events)
            await inbox.close()

            let file = URL(filePath: folder + "/inbox.sqlite")
            var bytes = try Data(contentsOf: file)
            let page = try #require(bytes.firstRange(of: Data("<\(number)>".utf8))).lowerBound / 4096 * 4096
            bytes.resetBytes(in: page..<page + 4096)
            bytes = isTruncated ? bytes.prefix(page) : bytes
            try bytes.write(to: file)
            let intact = (1...60).filter { bytes.firstRange(of: Data("<\($0)>".utf8)) != nil }

            let reopened = Inbox(folder: folder, maxBytes: inbox.maxBytes)
            try #require((try? await reopened.claim(Claim(limit: 99), from: crm)) == nil)
            #expect(try await reopened.claim(Claim(limit: 99), from: crm).numbers == intact)
        }
    }

    @Test func `a truncated file counts as damaged, even after a restart`() async throws {
        try await withInbox { inbox, folder in
            try Data().write(to: URL(filePath: folder + "/inbox.sqlite"))
            try await inbox.add(events: [])
            await inbox.close()

            #expect(try await Inbox(folder: folder, maxBytes: inbox.maxBytes).summary().damagedAt != nil)
        }
    }

    @Test func `a damaged file is moved aside and reported in the summary`() async throws {
        try await withInbox { inbox, folder in
            try String(repeating: "nonsense", count: 1000).write(
                toFile: folder + "/inbox.sqlite",
                atomically: false,
                encoding: .utf8
            )
            _ = try? await inbox.summary()

            #expect(try await inbox.summary().damagedAt != nil)
            #expect(try readFile(folder + "/inbox.sqlite.damaged").hasPrefix("nonsense"))
        }
    }

    @Test func `an event is kept for 14 days, and for an hour if its app has no subscriber`() async throws {
        let room = Subscriber.ID(app: crm.app, name: Subscriber.ID.waitingRoomName)
        try await withInbox { inbox, _ in
            try await inbox.add(events: [event(1), event(2, for: room)])

            try await inbox.expire(at: .now + 3500)
            #expect(try await inbox.dueWaitingRooms() == [room])
            try await inbox.expire(at: .now + 3700)
            #expect(try await inbox.dueWaitingRooms() == [])
            #expect(try await inbox.summary().queues.values.map(\.lostCount) == [0])

            try await inbox.expire(at: .now + 14 * 86_400 - 100)
            #expect(try await inbox.dueQueues().all == [crm])
            try await inbox.expire(at: .now + 14 * 86_400 + 100)
            #expect(try await inbox.dueQueues().all == [])
        }
    }
}
