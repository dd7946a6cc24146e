import Alarms
import KeeperConfiguration
import KeeperCore
import Synchronization
import Testing

@testable import HTTPServer

@Suite struct RequestCounterTests {
    private final class Team: Sendable {
        let tenures = Mutex(Tenures())
    }

    private let team = Team()
    private let recorder: RequestRecorder
    private let served = RequestCounters.Labels(client: "shop", kind: .token, hasFailed: false)

    init() {
        recorder = RequestRecorder(outcomes: OutcomeLedger(), tenures: { [team] in team.tenures.withLock { $0 } }) {
            _,
            _ in
        }
    }

    @Test func `a client keeps its counter however often its apps are edited`() {
        for time in 1...3000 {
            editApps(at: time)
            read()
        }

        #expect(recorder.totals(in: .everything)[served] == 3000)
    }

    @Test(arguments: [0, 2])
    func `a team sees only the requests since its client's apps were last edited`(laterCount: Int) throws {
        read()
        editApps(at: 1)
        for _ in 0..<laterCount {
            read()
        }

        #expect(recorder.totals(in: try scope())[served, default: 0] == laterCount)
    }

    private func read() {
        recorder.add(RequestRecord(kind: .token, client: "shop"))
        recorder.flush()
    }

    private func editApps(at time: Int) {
        team.tenures.withLock { $0.begin(.client("shop"), at: time) }
    }

    private func scope() throws -> Scope {
        let yaml = """
            apps: [{ appid: hr, kind: wecom, corpid: wwours, secret: { value: the-secret-of-the-app } }]
            clients: [{ id: shop, key: { value: the-key-of-the-team-0123456789 }, apps: [hr], can: [observe] }]
            """
        let directory = Directory(try Configuration(yaml: yaml))
        let client = try #require(directory.client(id: "shop"))
        return Scope(of: client, in: directory, tenures: team.tenures.withLock { $0 })
    }
}
