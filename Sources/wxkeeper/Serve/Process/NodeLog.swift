import Dispatch
import Glibc
import Logging
import Synchronization

/// The node's log on standard error.
///
/// Logging never blocks, so a stalled reader cannot make the node lose its lease. Lines wait in a backlog for a writer
/// thread. When the backlog is full, they are dropped and counted.
final class NodeLog: Sendable {
    private struct Backlog {
        var lines = ""
        var droppedCount = 0
    }

    private static let maxBacklogBytes = 1 << 20

    private let format: LogFormat
    private let node: String
    private let backlog = Mutex(Backlog())
    private let writer = DispatchQueue(label: "log")

    init(format: LogFormat, node: String) {
        self.format = format
        self.node = node
    }

    func makeLogger(level: Logger.Level) -> Logger {
        Logger(label: "wxkeeper") { _ in Handler(nodeLog: self, logLevel: level) }
    }

    /// Waits up to a second for the backlog to be written.
    func flush() {
        let written = DispatchSemaphore(value: 0)
        writer.async { written.signal() }
        _ = written.wait(timeout: .now() + 1)
    }

    private func append(level: Logger.Level, message: String, metadata: Logger.Metadata) {
        let line = format.line(level: level, node: node, message: message, metadata: metadata)
        backlog.withLock { backlog in
            // One job writes all the lines that have accumulated by the time it runs.
            if backlog.lines.isEmpty {
                writer.async { self.writeBacklog() }
            }

            if backlog.lines.utf8.count < Self.maxBacklogBytes {
                backlog.lines += line
            } else {
                backlog.droppedCount += 1
            }
        }
    }

    private func writeBacklog() {
        let taken = backlog.withLock { backlog in
            let taken = backlog
            backlog = Backlog()
            return taken
        }

        var text = taken.lines
        if taken.droppedCount > 0 {
            let message = "dropped \(taken.droppedCount) log lines because the reader was too slow"
            text += format.line(level: .warning, node: node, message: message, metadata: [:])
        }
        Terminal.write(text, to: STDERR_FILENO)
    }

    private struct Handler: LogHandler {
        let nodeLog: NodeLog
        var logLevel: Logger.Level
        var metadata: Logger.Metadata = [:]

        subscript(metadataKey key: String) -> Logger.MetadataValue? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            let merged = metadata.merging(event.metadata ?? [:]) { _, new in new }
            nodeLog.append(level: event.level, message: event.message.description, metadata: merged)
        }
    }
}
