import KeeperConfiguration
import Logging

extension Logger {
    func logWarnings(of configuration: Configuration) {
        for problem in configuration.warnings {
            warning("\(problem)")
        }
    }
}
