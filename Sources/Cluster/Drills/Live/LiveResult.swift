import Basics
import KeeperCore
package import Localization

/// The verdict of a drill on the operator's own cluster.
package struct LiveResult: Sendable {
    private struct Document: Encodable {
        struct Event: Encodable {
            let seconds: Double
            let text: String
        }

        let drill: String
        let passed: Bool
        let seconds: Double
        let reads: Int
        let failed: Int
        let takeovers: Int
        let rotations: Int
        let slowestReadSeconds: Double?
        let takeoverSeconds: Double?
        let violations: [String]
        let warnings: [String]
        let timeline: [Event]
    }

    /// Behind the supplied load balancers, a node that hangs delays a read by one second.
    private static let slowRead = Duration.seconds(3)
    private static let weChatNotTested = Localized(
        en: "Watching does not test whether every node can fetch from WeChat. For that, run the drill without --watch.",
        zh: "观测模式不验证各节点能否从微信获取 token；如需验证，请去掉 --watch 再演练一次。"
    )

    private let name: String
    private let recording: LiveRecording
    private let end: Duration
    let rotations: [RotationTracker.Rotation]

    /// Judges a recording whose reads ended at `end`.
    ///
    /// The drill passes only if the recording also shows a lease renewal and a status response after that time.
    package init(_ name: String, of recording: LiveRecording, endingAt end: Duration) {
        self.name = name
        self.recording = recording
        self.end = end
        rotations = recording.rotations.unplannedRotations(given: recording.reads)
    }

    package var hasPassed: Bool { violations.isEmpty }

    /// The timeline, the table and the verdict.
    package func text(in language: Language) -> String {
        let table = DrillTable([.reads, .failed, .slowestRead, .needless, .takeovers, .newLeader], in: language)
        var figures: [DrillTable.Column: String] = [
            .reads: String(recording.reads.count),
            .failed: String(recording.failedReads),
            .needless: String(rotations.count),
            .takeovers: String(recording.lease.takeovers.count),
        ]
        figures[.slowestRead] = slowestRead?.millisecondsText
        figures[.newLeader] = takeoverTime?.millisecondsText

        var lines = [Localized(en: "Timeline", zh: "时间线").text(in: language)]
        lines += recording.notes.map { $0.line(in: language) }
        lines += ["", table.heading, table.row(name, figures: figures, violations: violations), ""]
        lines += warnings.map { Localized(en: "Warning: \($0)", zh: "注意：\($0)").text(in: language) }
        if hasPassed, recording.fetchTests.isEmpty, recording.initialStatus.redis != .notConfigured {
            lines.append(Self.weChatNotTested.text(in: language))
        }
        lines.append(verdict.text(in: language))
        return lines.joined(separator: "\n")
    }

    /// The same as `text(in:)`, as one line of JSON.
    package func json(in language: Language) -> String {
        let document = Document(
            drill: name,
            passed: hasPassed,
            seconds: end.inSeconds,
            reads: recording.reads.count,
            failed: recording.failedReads,
            takeovers: recording.lease.takeovers.count,
            rotations: rotations.count,
            slowestReadSeconds: slowestRead?.inSeconds,
            takeoverSeconds: takeoverTime?.inSeconds,
            violations: violations.map { $0.text(in: language) },
            warnings: warnings.map { $0.text(in: language) },
            timeline: recording.notes.map {
                Document.Event(seconds: $0.time.inSeconds, text: $0.text.text(in: language))
            }
        )
        return String(utf8: JSON.encode(document, snakeCase: true))
    }

    private var slowestRead: Duration? { recording.reads.map { $0.end - $0.start }.max() }

    private var takeoverTime: Duration? { recording.stepDownGap ?? recording.lease.takeovers.max() }

    /// The nodes that were up at the start but served no read, and so may be out of the load balancer's reach.
    private var idleNodes: [String] {
        let servingNodes = Set(recording.reads.compactMap(\.servingNode))
        // Either every read failed, or a proxy removes the header that names the node.
        guard !servingNodes.isEmpty else { return [] }
        return recording.initialStatus.nodes.map(\.name).filter { !servingNodes.contains($0) }
    }

    private var verdict: Localized {
        guard hasPassed else { return Localized(en: "The drill FAILED.", zh: "演练未通过。") }
        guard idleNodes.isEmpty else {
            return Localized(
                en: "The drill passed with a WARNING: no read was served by \(idleNodes.joined(separator: ", ")).",
                zh: "演练通过，但有警告：节点 \(idleNodes.joined(separator: "、")) 没有处理任何读取。"
            )
        }
        return Localized(
            en: "The drill passed: no read failed, no token was replaced needlessly, and there is a leader.",
            zh: "演练通过：读取全部成功，没有多余的 token 刷新，leader 正常。"
        )
    }

    private var violations: [Localized] {
        let difference = recording.fetchTests.isEmpty ? nil : recording.initialStatus.differenceViolation
        let turnViolations = recording.fetchTests.flatMap(\.violations) + recording.errors
        return recording.reads.violations + rotationViolations + turnViolations
            + [difference, finalViolation].compactMap(\.self)
    }

    private var rotationViolations: [Localized] {
        rotations.grouped(by: \.reason).map { group in
            let first = group[0]
            return Localized(
                en: "unplanned rotations: \(group.count); \(first.reason). See `wxkeeper history \(first.app)`",
                zh: "计划外刷新了 \(group.count) 次 token：\(first.reason)。详见 `wxkeeper history \(first.app)`"
            )
        }
    }

    private var finalViolation: Localized? {
        if recording.isConfirmed(since: end) { return nil }
        guard recording.statusSeenAt >= end else {
            return Localized(
                en: """
                    /status failed at the end, so the cluster's state is unknown; check the load balancer and the nodes
                    """,
                zh: "结束时 /status 请求失败，无法确认集群状态。请检查负载均衡和各节点"
            )
        }
        return Localized(
            en: "there was no leader at the end; check Redis, and run `wxkeeper status`",
            zh: "结束时没有 leader。请检查 Redis，并执行 `wxkeeper status`"
        )
    }

    /// Findings that do not fail the drill, but limit what it proves.
    private var warnings: [Localized] {
        var warnings: [Localized] = []
        let isCluster = recording.initialStatus.nodeCount > 1
        for node in idleNodes {
            warnings.append(
                Localized(
                    en: "node \(node) served no reads; is --url your load balancer, and can it reach that node?",
                    zh: "节点 \(node) 没有处理读取，请确认 --url 是负载均衡的地址，且负载均衡能连上该节点"
                )
            )
        }
        if isCluster, recording.lease.takeovers.isEmpty {
            warnings.append(Localized(en: "no takeover was seen", zh: "期间没有发生 leader 切换"))
        }
        if recording.failedReads == 0, let slowestRead, slowestRead > Self.slowRead {
            warnings.append(
                Localized(
                    en: "a read took \(slowestRead); have the load balancer try another node after 1 s",
                    zh: "最慢的读取用了 \(slowestRead)，请让负载均衡在 1 秒超时后换节点重试"
                )
            )
        }
        if let sample = recording.fetchTests.filter(\.isSample).min(by: { $0.tested < $1.tested }) {
            warnings.append(
                Localized(
                    en: "node \(sample.node) tested a sample of \(sample.tested) of the \(sample.apps) apps",
                    zh: "节点 \(sample.node) 只从 \(sample.apps) 个应用里抽查了 \(sample.tested) 个"
                )
            )
        }
        if recording.initialStatus.pageCount > 1 {
            let count = recording.initialStatus.tokens.count
            warnings.append(Localized(en: "only \(count) of the apps were watched", zh: "应用较多，只观测了其中 \(count) 个"))
        }
        return warnings
    }
}
