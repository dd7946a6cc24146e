import InMemoryLogging
package import Logging

/// Records log lines at all levels, formatted as `level message key=value`.
package struct LogRecorder: Sendable {
    private var handler = InMemoryLogHandler()

    package init() {
        handler.logLevel = .trace
    }

    /// The lines logged so far.
    package var lines: [String] {
        handler.entries.map { entry in
            let fields = entry.metadata.map { key, value in " \(key)=\(value)" }.sorted()
            return "\(entry.level) \(entry.message)" + fields.joined()
        }
    }

    /// A logger that writes to this recorder.
    package var logger: Logger { Logger(label: "test") { _ in handler } }
}
