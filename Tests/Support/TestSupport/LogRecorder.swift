package import Logging
import Synchronization

/// Collects log lines of every level as `warning the message key=value`.
package final class LogRecorder: Sendable {
    private let written = Mutex<[String]>([])

    package init() {}

    /// Every line so far.
    package var lines: [String] { written.withLock { $0 } }

    /// A logger that writes here.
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
