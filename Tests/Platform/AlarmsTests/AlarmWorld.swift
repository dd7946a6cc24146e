@testable import Alarms
@testable import KeeperCore
@testable import Localization

/// A cluster of production `Notifier`s in simulated time, with the links, clocks and webhooks that can fail.
///
/// All times are in seconds.
struct AlarmWorld {
    struct Post {
        let time: Int
        let state: AlarmReport.State
        let subject: Alarm.Subject
    }

    struct Node {
        let name: NodeName
        var notifier: Notifier
        var disk = NotificationLog()
        var startedAt = 0
        var clockRate = 1.0
        /// When it begins to shut down, and when it runs again.
        var downtime = 0..<0
        var isolatedUntil = 0
        var webhookFailure: Webhook.Delivery.Outcome?
        var faults: [Alarm] = []
        /// Its status as of the last second, and the one before that, which is what the others see.
        var statuses: [Status?] = [nil, nil]
        var request: (reports: [AlarmReport], end: Int)?
    }

    struct Status {
        var alarms: AlarmList.Section?
        var log: NotificationLog
        var bid: Notifier.Bid
    }

    private static let drainSeconds = 5

    var random: SplitMix64
    var nodes: [Node]
    private(set) var now = 0
    private(set) var chat: [Post] = []

    init(seed: UInt64, nodeCount: Int = 3) {
        random = SplitMix64(seed: seed)
        nodes = "abcde".prefix(nodeCount).map { letter in
            let name = NodeName(String(letter))
            return Node(name: name, notifier: Notifier(node: name, log: NotificationLog()))
        }
        for index in nodes.indices {
            nodes[index].startedAt = -number(in: 0...100_000)
        }
    }

    static func alarm(_ kind: String, isUrgent: Bool = false) -> Alarm {
        Alarm(Message(code: kind, severity: .warning, summary: Localized(verbatim: kind)), isUrgent: isUrgent)
    }

    mutating func number(in range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

    func posts(about topic: String) -> [AlarmReport.State] { chat.filter { $0.subject.topic == topic }.map(\.state) }

    mutating func setFaultsEverywhere(_ faults: [Alarm]) {
        for index in nodes.indices {
            nodes[index].faults = faults
        }
    }

    mutating func restart(_ index: Int, downFor seconds: Int = 3) {
        guard now > nodes[index].downtime.upperBound else { return }
        nodes[index].downtime = now..<now + Self.drainSeconds + seconds
    }

    mutating func run(for seconds: Int) {
        for _ in 0..<seconds {
            for index in nodes.indices {
                nodes[index].statuses[1] = nodes[index].statuses[0]
            }
            let seen = nodes
            for index in nodes.indices {
                step(index, among: seen)
            }
            now += 1
        }
    }

    private mutating func step(_ index: Int, among seen: [Node]) {
        var node = nodes[index]
        defer { nodes[index] = node }
        let isDraining = node.downtime.contains(now)
        if isDraining, now >= node.downtime.lowerBound + Self.drainSeconds {
            node.notifier = Notifier(node: node.name, log: node.disk)
            node.startedAt = now
            node.clockRate = Double(number(in: 990...1010)) / 1000
            node.request = nil
            node.statuses[0] = nil
            return
        }

        let time = Instant.seconds(Double(now - node.startedAt) * node.clockRate)
        if let request = node.request {
            guard now >= request.end else { return }
            node.notifier.record(
                .init(outcome: node.webhookFailure ?? .delivered, response: ""),
                of: request.reports,
                at: time
            )
            node.request = nil
        } else if (now - node.startedAt).isMultiple(of: 2) {
            let reports = check(&node, among: seen, isDraining: isDraining, at: time)
            if !reports.isEmpty {
                post(reports, from: &node)
            }
        }
        node.disk = node.notifier.log
        node.statuses[0]?.log = node.notifier.log
        node.statuses[0]?.bid = node.notifier.bid
    }

    private func check(_ node: inout Node, among seen: [Node], isDraining: Bool, at time: Instant) -> [AlarmReport] {
        var peers: [NodeName: Status] = [:]
        for other in seen where other.name != node.name && now >= max(other.isolatedUntil, node.isolatedUntil) {
            peers[other.name] = other.statuses[1]
        }
        let sections = peers.compactMapValues(\.alarms)
        let unseen = seen.map(\.name).filter { $0 != node.name && sections[$0] == nil }
        let sight = AlarmList.Sight(unseenNodes: Set(unseen), seesCluster: now >= node.isolatedUntil)
        let local = node.faults + [node.notifier.alarm].compactMap(\.self)
        let list = AlarmList(local, on: node.name, peers: sections, sight: sight)

        for peer in peers.values {
            node.notifier.merge(peer.log, at: time)
        }
        let bids = peers.mapValues(\.bid)
        let reports = node.notifier.check(list, peers: bids, canSend: !isDraining, isAlone: false, at: time)
        node.statuses[0] = Status(
            alarms: isDraining ? nil : list.section,
            log: node.notifier.log,
            bid: node.notifier.bid
        )
        return reports
    }

    private mutating func post(_ reports: [AlarmReport], from node: inout Node) {
        node.request = (reports, end: now + (node.webhookFailure == nil ? number(in: 1...2) : 5))
        guard node.webhookFailure == nil else { return }
        chat += reports.flatMap { report in
            report.alarms.map { Post(time: now, state: report.state, subject: $0.subject) }
        }
    }
}
