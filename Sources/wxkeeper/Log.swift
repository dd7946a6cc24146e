import ArgumentParser
import Basics
import Dispatch
import FoundationEssentials
import Glibc
import Logging
import Synchronization

/// The node's log on standard error.
///
/// Logging never blocks, so a stalled reader cannot cost the lease: beyond a megabyte, lines are dropped and counted.
final class Log: Sendable {
    enum Format: String, CaseIterable, ExpressibleByArgument { case text, json }

    private static let capacity = 1 << 20

    private let format: Format
    private let node: String
    private let backlog = Mutex((lines: "", dropped: 0))
    private let writer = DispatchQueue(label: "log")

    init(format: Format, node: String) { (self.format, self.node) = (format, node) }

    func logger(level: Logger.Level) -> Logger {
        Logger(label: "wxkeeper") { _ in Handler(log: self, logLevel: level) }
    }

    /// Waits up to a second for the backlog to be written.
    func flush() {
        let done = DispatchSemaphore(value: 0)
        writer.async { done.signal() }
        _ = done.wait(timeout: .now() + 1)
    }

    private func append(_ line: String) {
        backlog.withLock { backlog in
            if backlog.lines.isEmpty { writer.async { self.writeBacklog() } }
            if backlog.lines.utf8.count < Self.capacity { backlog.lines += line } else { backlog.dropped += 1 }
        }
    }

    private func writeBacklog() {
        var (lines, dropped) = backlog.withLock { exchange(&$0, with: ("", 0)) }
        if dropped > 0 { lines += line(.warning, "dropped \(dropped) log lines because the reader was too slow", [:]) }
        Console.write(lines, to: STDERR_FILENO)
    }

    private func line(_ level: Logger.Level, _ message: String, _ metadata: Logger.Metadata) -> String {
        let now = Date.now
        let time = now.rfc3339(utcOffset: now.localUTCOffset)
        let head = [("time", time), ("level", level.rawValue), ("node.id", node), ("message", message)]
        let fields = metadata.filter { field in !head.contains { $0.0 == field.key } }.sorted { $0.key < $1.key }
        switch format {
        case .text:
            let words = head.map(\.1) + fields.map { "\($0.key)=\($0.value.word)" }
            return words.joined(separator: "  ").withoutControls() + "\n"
        case .json:
            let members = head.map { ($0, JSON.quoted($1)) } + fields.map { ($0.key, $0.value.json) }
            return "{\(members.map { "\(JSON.quoted($0)):\($1)" }.joined(separator: ","))}".withoutControls() + "\n"
        }
    }

    private struct Handler: LogHandler {
        let log: Log
        var logLevel: Logger.Level
        var metadata: Logger.Metadata = [:]

        subscript(metadataKey key: String) -> Logger.MetadataValue? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            log.append(log.line(event.level, event.message.description, metadata.merging(event.metadata ?? [:]) { $1 }))
        }
    }
}

extension Logger.MetadataValue {
    /// Quoted if it could be mistaken for several fields.
    fileprivate var word: String {
        let isPlain = !description.isEmpty && description.utf8.allSatisfy { $0.isVisible && $0 != UInt8(ascii: "\"") }
        return isPlain ? description : JSON.quoted(description)
    }

    fileprivate var json: String {
        if case .stringConvertible(let value) = self, value is Bool { description } else { JSON.quoted(description) }
    }
}
