import KeeperConfiguration
import Logging

extension Logger {
    /// A logger for commands, which report errors themselves.
    static let silent = Logger(label: "wxkeeper") { _ in SwiftLogNoOpLogHandler() }

    func logWarnings(of configuration: Configuration) {
        for problem in configuration.warnings {
            warning("\(problem)")
        }
    }
}
