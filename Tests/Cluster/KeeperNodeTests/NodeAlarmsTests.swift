import Basics
import KeeperConfiguration
import Localization
import Testing

@testable import Alarms
@testable import KeeperCore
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

    @Test func `a relayed alarm has the peer's last error`() {
        let node = nodeWithCutOffPeer(lastError: "Could not resolve host")
        var source = MemberAlarms()

        let relayed = source.alarms(for: node, at: .origin).shared.filter { !$0.isConsoleOnly }

        #expect(relayed.map { $0.message.sentence().hasSuffix("Could not resolve host") } == [true])
    }

    @Test func `the console shows a relayed alarm once, even if the peer has a newer error`() {
        var source = MemberAlarms()
        let posted = source.alarms(for: nodeWithCutOffPeer(lastError: "timed out after 3001 ms"), at: .origin)
        let snapshot = Snapshot(node: nodeWithCutOffPeer(lastError: "timed out after 3002 ms"), credentials: [])

        let problems = Diagnosis(snapshot, at: .origin, posted: posted).problems(in: snapshot.status(at: .origin))

        #expect(problems.count { $0.message.code == "node-cannot-reach-wechat" } == 1)
    }

    /// The state of a node whose peer can reach neither WeChat nor the webhook.
    private func nodeWithCutOffPeer(lastError: String) -> NodeState {
        var peer = NodeState(me: Member(name: NodeName("b"), incarnation: 2, address: ""))
        peer.me.faults = [.wechat]
        peer.me.canSendAlarms = false
        peer.weChatFailure = FetchFailure(.unreachable(detail: Excerpt(lastError)))
        var source = MemberAlarms()
        let problems = source.alarms(for: peer, at: .origin).own.map(ClusterProblem.init)
        peer.me.problems = problems.map { String(utf8: JSON.encode($0)) }

        var node = NodeState(me: Member(name: NodeName("a"), incarnation: 1, address: ""))
        node.view = ClusterView(of: node.me.name, members: [node.me, peer.me].map { MemberStatus($0, state: .up) })
        return node
    }
}
