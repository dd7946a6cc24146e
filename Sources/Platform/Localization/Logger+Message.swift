package import Logging

extension Logger {
    /// Logs a message in English, with its code as metadata.
    ///
    /// The severity determines the log level.
    package func log(_ message: Localization.Message, metadata: Metadata = [:]) {
        let level: Level =
            switch message.severity {
            case .info: .notice
            case .warning: .warning
            case .critical: .error
            }
        var metadata = metadata
        metadata["code"] = .string(message.code)
        log(level: level, "\(message.sentence())", metadata: metadata)
    }
}
