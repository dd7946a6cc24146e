package import Logging
import Synchronization

/// Records log lines at all levels, formatted as `level message key=value`.
package final class LogRecorder: Sendable {
    private let written = Mutex<[String]>([])

    package init() {}

    /// The lines logged so far.
    package var lines: [String] { written.withLock { $0 } }

    /// A logger that writes to this recorder.
    package var logger: Logger { Logger(label: "test") { _ in Handler(recorder: self) } }

    private struct Handler: LogHandler {
        let recorder: LogRecorder
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.trace

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            let allMetadata = metadata.merging(event.metadata ?? [:]) { _, new in new }
            let fields = allMetadata.map { key, value in " \(key)=\(value)" }.sorted()
            let line = "\(event.level) \(event.message)" + fields.joined()
            recorder.written.withLock { $0.append(line) }
        }
    }
}
