internal import KeeperCore
internal import KeeperHTTP
internal import Logging
internal import Synchronization

/// Writes the audit of one node, on a thread of its own.
///
/// Whoever must know that a line is written waits for it; nobody else waits for a disk. Where there is no room for all
/// lines, some give way to others, and what is waited for to none.
final class AuditTrail: Auditing {
    /// How long anybody waits for a line: a disk that is slower does not serve.
    static let patience = Duration.seconds(3)

    let reads: AuditedReads
    private let node: String
    private let writer: LineWriter<AuditLine>

    init(_ file: AuditFile, reads: AuditedReads, node: NodeName, logger: Logger) {
        self.reads = reads
        self.node = node.rawValue
        let trouble = Mutex<AuditFailure?>(nil)
        writer = LineWriter(thread: "audit", notice: { .lost($0, by: node.rawValue) }) { line in
            let failure = Self.write(line, to: file)
            line.told(failure)
            let isNews = trouble.withLock { trouble in
                defer { trouble = failure }
                return trouble != failure
            }
            if let failure, isNews {
                logger.error(
                    "cannot write the audit, so operators are refused", metadata: ["error": "\(failure.reason)"])
            }
            if failure == nil, let count = line.record.count, line.record.what == AuditLine.loss {
                logger.warning("the audit is not complete", metadata: ["audit.lost": "\(count)"])
            }
            return failure == nil
        }
    }

    private static func write(_ line: AuditLine, to file: AuditFile) -> AuditFailure? {
        do throws(AuditFailure) {
            try file.append(line.text)
            return nil
        } catch {
            return error
        }
    }

    var lostCount: Int { writer.droppedCount }

    func note(_ record: AuditRecord) {
        let most = LineWriter<AuditLine>.mostWaiting
        writer.write(AuditLine(node: node, record: record), behind: record.givesWay ? most / 2 : most)
    }

    func write(_ record: AuditRecord) async throws(AuditFailure) {
        let late = AuditFailure(reason: "the disk is too slow")
        let (outcomes, outcome) = AsyncStream.makeStream(of: AuditFailure?.self)
        writer.write(AuditLine(node: node, record: record) { outcome.yield($0) }, behind: .max)
        let failure = await withTaskGroup(of: AuditFailure?.self) { group in
            group.addTask { await outcomes.first { _ in true } ?? late }
            group.addTask {
                try? await Task.sleep(for: Self.patience)
                return late
            }
            defer { group.cancelAll() }
            return await group.next() ?? late
        }
        if let failure { throw failure }
    }

    /// Waits until every line is written, but not for a disk that stands still.
    func finish() { writer.finish() }
}
