import Basics
import FoundationEssentials

/// The environment variables as they were at startup.
enum ProcessEnvironment {
    static let variables = ProcessInfo.processInfo.environment

    /// Returns a variable's value without white space at either end, or nil if it is unset or empty.
    static func value(of name: String) -> String? {
        guard let value = variables[name]?.trimmed, !value.isEmpty else { return nil }
        return value
    }
}
