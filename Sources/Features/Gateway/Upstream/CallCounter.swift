import KeeperConfiguration
import KeeperCore
import Synchronization

/// Counts calls for the metrics, and caps the number of series because callers choose the paths.
package final class CallCounter: Sendable {
    /// The labels for one counter.
    ///
    /// `client` and `app` are empty for keyless calls.
    package struct Series: Hashable, Sendable {
        package let client: String
        package let app: String
        package let path: String
        package let errcode: String
    }

    enum Outcome {
        case errcode(Int)
        case httpError(Int)
        case notSent
        case noResponse

        fileprivate var label: String {
            switch self {
            case .errcode(let errcode): String(errcode)
            case .httpError(let status): "http-\(status)"
            case .notSent: "not-sent"
            case .noResponse: "no-response"
            }
        }
    }

    private struct State {
        var counts: [Series: Int] = [:]
        /// Keyless calls are stored under nil.
        var pathsByClient: [String?: Set<String>] = [:]

        /// Returns the path, or `other` for a new path once the client has reached `maxPathsPerClient`.
        mutating func label(forPath path: String, of client: String?) -> String {
            if pathsByClient[client, default: []].count < maxPathsPerClient {
                pathsByClient[client, default: []].insert(path)
            }
            return pathsByClient[client, default: []].contains(path) ? path : "other"
        }

        func hasRoom(for series: Series, within limit: Int) -> Bool {
            counts[series] != nil || counts.count < limit
        }
    }

    private static let maxPathsPerClient = 100
    private static let maxSeries = 2000
    /// The number of extra series allowed beyond `maxSeries`.
    ///
    /// These keep only the errcode label.
    private static let maxOverflowSeries = 200

    private let state = Mutex(State())

    var counts: [Series: Int] { state.withLock { $0.counts } }

    func count(_ call: Call, as outcome: Outcome) {
        let app = call.app?.id.rawValue ?? ""
        let recordedPath = call.recordedPath
        state.withLock { state in
            let path = state.label(forPath: recordedPath, of: call.client?.id)
            let series = Series(client: call.client?.id ?? "", app: app, path: path, errcode: outcome.label)
            let overflow = Series(client: "other", app: "other", path: "other", errcode: series.errcode)
            if state.hasRoom(for: series, within: Self.maxSeries) {
                state.counts[series, default: 0] += 1
            } else if state.hasRoom(for: overflow, within: Self.maxSeries + Self.maxOverflowSeries) {
                state.counts[overflow, default: 0] += 1
            }
        }
    }
}
