/// How urgently a message needs attention.
package enum Severity: String, Comparable, Codable, Sendable {
    case info
    case warning
    case critical

    package static func < (left: Severity, right: Severity) -> Bool { left.rank < right.rank }

    private var rank: Int {
        switch self {
        case .info: 0
        case .warning: 1
        case .critical: 2
        }
    }
}
