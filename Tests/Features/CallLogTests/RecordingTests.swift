import Basics
import FoundationEssentials
import KeeperConfiguration
import KeeperCore
import TestSupport
import Testing

@testable import CallLog

@Suite(.throttled, .serialized) struct RecordingTests {
    @Test func `a failure is still found after a flood of successes`() async throws {
        try await withStore { store in
            var node = TestNode(store: store)
            node.call(errcode: 47003)
            for _ in 0..<11_500 {
                node.call()
            }
            await node.writer.flush()

            let calls = try await store.calls()
            #expect(calls.count == 10_001)
            #expect(calls.count(where: \.hasFailed) == 1)
            #expect(try await store.usage().clients["shop"] == UsageCounts(calls: 11_501, failed: 1))
        }
    }

    @Test func `calls from all nodes are sorted newest first, regardless of write order`() async throws {
        try await withStore { store in
            var first = TestNode("a", store: store)
            var second = TestNode("b", store: store)
            first.call("/2", at: Date(unixMilliseconds: 2))
            first.call("/4", at: Date(unixMilliseconds: 4))
            second.call("/1", at: Date(unixMilliseconds: 1))
            second.call("/3", errcode: 1, at: Date(unixMilliseconds: 3))
            await first.writer.flush()
            await second.writer.flush()

            let recent = try await CallReader(store: store, keyring: keyring).read()
            #expect(
                recent.newest(3, matching: CallFilter(scope: .everything)).map { $0.node + $0.path } == [
                    "a/4", "b/3", "a/2",
                ]
            )
        }
    }

    @Test func `a reader gets each batch once, and restarts if its position was trimmed`() async throws {
        try await withStore { store in
            var node = TestNode(store: store)
            var tail = LogTail(.succeeded, store: store, keyring: keyring)
            for path in ["/1", "/2"] {
                node.call(path)
                await node.writer.flush()
                #expect(try await tail.next().calls.map(\.path) == [path])
            }
            #expect(try await tail.next().calls.isEmpty)

            try await store.append("unencrypted", count: TrafficLog.capacity, to: .succeeded)
            node.call("/3")
            await node.writer.flush()
            #expect(try await tail.next().hasRestarted)
            #expect(try await tail.next().calls.map(\.path) == ["/3"])
        }
    }

    @Test func `a client with many paths leaves rows for others and keeps an exact total`() async throws {
        try await withStore { store in
            // Each node stays within the client's share, so the store has to enforce the limit.
            for name in ["a", "b"] {
                var node = TestNode(name, store: store)
                for number in 0..<1100 {
                    node.call("/\(name)/\(number)", client: "wild")
                }
                await node.writer.flush()
                node.call("/\(name)", client: "tame")
                await node.writer.flush()
            }

            let usage = try await store.usage()
            #expect(usage.clients.mapValues(\.calls) == ["wild": 2200, "tame": 2])
            let ownRows = usage.rows.keys.count { $0.client == "wild" && !$0.isOverflow }
            #expect((1990...2000).contains(ownRows))
            #expect(usage.rows[UsageKey(client: "tame", app: "wx1", path: "/b")]?.calls == 1)
        }
    }

    @Test func `reads across thousands of apps leave rows for gateway calls`() async throws {
        try await withStore { store in
            var node = TestNode("a", store: store)
            for number in 0..<2500 {
                node.readToken(of: "wx\(number)")
            }
            await node.writer.flush()
            node.call("/a/send", client: "shop")
            await node.writer.flush()

            let usage = try await store.usage()
            #expect(usage.rows[UsageKey(client: "shop", app: "wx1", path: "/a/send")]?.calls == 1)
        }
    }

    @Test func `a node keeps a bounded number of usage rows in memory`() {
        var ledger = UsageLedger(
            day: BeijingDay(of: noon),
            store: SQLiteTrafficStore(folder: "/nonexistent"),
            keyring: keyring
        )
        let keys = (0..<6000).map { UsageKey(client: "client\($0)", app: "wx1", path: "/a") }
        _ = ledger.add(Dictionary(uniqueKeysWithValues: keys.map { ($0, UsageCounts(calls: 1)) }), hour: 0)

        #expect(ledger.own.rows.count == 5001)
        #expect(ledger.own.rows[.rest]?.calls == 1000)
    }

    @Test func `a day ends at midnight in Beijing`() async throws {
        try await withStore { store in
            let today = BeijingDay(of: noon)
            let midnight = (today.number * 24 - 8) * 3_600_000
            var node = TestNode(store: store)
            node.call(at: Date(unixMilliseconds: midnight - 1))
            node.call(at: Date(unixMilliseconds: midnight))
            await node.writer.flush()

            let usage = try await store.usage(on: today)
            #expect(usage.hours == [0: UsageCounts(calls: 1)])
            #expect(
                try await store.usage(on: BeijingDay(number: today.number - 1)).hours == [23: UsageCounts(calls: 1)]
            )
            #expect(BeijingDay(today.description) == today)
        }
    }

    @Test func `a store outage drops and counts calls but keeps key usage for later`() async throws {
        try await Sandbox.with { sandbox in
            let folder = sandbox.path + "/late"
            let store = SQLiteTrafficStore(folder: folder)
            var node = TestNode(store: store)
            node.recorder.recordUse(ofKey: [1], from: .unspecified)
            for _ in 1...2 {
                node.call()
                node.readToken(of: "wx1")
                await node.writer.flush()
            }
            #expect(node.recorder.losses.calls == 2)
            #expect(node.recorder.losses.usage == 4)
            #expect(node.log.lines.count == 1)

            try await ProcessResult(running: "mkdir", [folder]).checked()
            node.call()
            await node.writer.flush()
            #expect(try await store.usage().clients["shop"]?.calls == 1)
            #expect(try await KeyUseStore(store: store, keyring: keyring).read([[1]]).count == 1)
        }
    }

    @Test func `a day on which counts were dropped is marked as incomplete when the store returns`() async throws {
        try await Sandbox.with { sandbox in
            let folder = sandbox.path + "/late"
            let store = SQLiteTrafficStore(folder: folder)
            var node = TestNode(store: store)
            // Unlike today, these days begin after the store was created.
            let days = [noon + 2 * 86_400, noon + 3 * 86_400]
            node.call(at: days[0])
            await node.writer.flush()

            try await ProcessResult(running: "mkdir", [folder]).checked()
            node.call(at: days[1])
            await node.writer.flush()

            #expect(try await store.usage(on: BeijingDay(of: days[0])).isIncomplete)
            #expect(try await !store.usage(on: BeijingDay(of: days[1])).isIncomplete)
        }
    }

    @Test func `a key's last ten addresses are kept across nodes`() async throws {
        try await withStore { store in
            let keyUseStore = KeyUseStore(store: store, keyring: keyring)
            for number in 1...12 {
                let address = try #require(IPAddress("10.0.0.\(number)"))
                var newUses: [[UInt8]: [ClientKeyUse]] = [
                    [1]: [ClientKeyUse(address: address, at: Date(unixMilliseconds: number))]
                ]
                try await keyUseStore.merge(&newUses)
            }
            let found = try await keyUseStore.read([[1], [2]])
            #expect(found.mapValues { $0.map(\.at.unixMilliseconds) } == [[1]: Array((3...12).reversed())])
        }
    }

    @Test func `repeated uses of a key from one address are written once`() {
        let recorder = TrafficRecorder(node: NodeName("a"), callLogger: nil)
        for expectedCount in [1, 0] {
            recorder.recordUse(ofKey: [1], from: .unspecified)
            #expect(recorder.take().keyUses.count == expectedCount)
        }
    }

    @Test(arguments: [(500, true), (2000, false)])
    func `a team does not see a call that began before it got the app's name`(milliseconds: Int, isSeen: Bool) throws {
        let yaml = """
            apps: [{ appid: hr, kind: wecom, corpid: wwours, secret: { value: the-secret-of-the-app } }]
            clients: [{ id: team, key: { value: the-key-of-the-team-0123456789 }, apps: [hr], can: [observe] }]
            """
        let directory = Directory(try Configuration(yaml: yaml))
        var tenures = Tenures()
        tenures.begin(.app(AppID("hr")), at: noon.unixMilliseconds)
        let scope = Scope(of: try #require(directory.client(id: "team")), in: directory, tenures: tenures)
        let filter = CallFilter(scope: scope)

        var call = CallRecord(at: noon + 1, client: "shop", app: "hr", path: "/a")
        call.milliseconds = milliseconds

        #expect(filter.matches(call) == isSeen)
    }

    @Test func `searching for WeChat's full errmsg matches the rid in it`() {
        var call = CallRecord(at: .now, client: "shop", app: "wx1", path: "/a")
        call.rid = "6aac005a-01bfdbee-79769285"
        #expect(
            CallFilter(scope: .everything, search: #"require subscribe rid: 6aac005a-01bfdbee-79769285"}"#).matches(
                call
            )
        )
        #expect(
            CallFilter(scope: .everything, search: "require+subscribe+rid:+6aac005a-01bfdbee-79769285").matches(call)
        )
        #expect(
            !CallFilter(scope: .everything, search: "require subscribe rid: 6aac005a-01bfdbee-00000000").matches(call)
        )
    }
}
