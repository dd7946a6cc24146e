import Basics
import KeeperConfiguration
import KeeperCore
import Localization
import Testing

@testable import Alarms
@testable import KeeperNode
@testable import NodeFixtures

@Suite struct NodeAlarmsTests {
    /// Redis drops oversized entries, which would make this node invisible to its peers.
    @Test func `a heartbeat stays small, and keeps the most serious alarm`() throws {
        let alarms = NodeAlarms(directory: CurrentDirectory(Directory(try makeConfiguration(""))), clock: NodeClock())
        let text = Localized(verbatim: String(repeating: "\"", count: 300))
        let warnings = (1...20).map { Alarm(Message(code: "warning-\($0)", severity: .warning, summary: text)) }
        alarms.board.set(warnings + [Alarm(Message(code: "outage", severity: .critical, summary: text))], from: "test")

        let heartbeat = alarms.forHeartbeat

        #expect(JSON.encode(heartbeat).count <= NodeAlarms.maxHeartbeatBytes)
        #expect(heartbeat.first?.contains("outage") == true)
    }

    @Test func `a heartbeat lists the webhook alarm first and keeps alarms that share a code`() throws {
        let alarms = NodeAlarms(directory: CurrentDirectory(Directory(try makeConfiguration(""))), clock: NodeClock())
        let outages = ["first", "second"].map { name in
            Alarm(Message(code: "outage", severity: .critical, summary: Localized(verbatim: name)), name: name)
        }
        alarms.board.set(outages + [.webhookFailing(on: NodeName("a"), error: "timeout")], from: "test")

        let heartbeat = alarms.forHeartbeat

        #expect(heartbeat.count == 3)
        #expect(heartbeat.first?.contains("webhook-failing") == true)
    }
}
