import KeeperConfiguration
import KeeperCore
import Synchronization

/// Counts calls for the metrics, in a bounded number of series although callers choose the paths.
package final class CallCounter: Sendable {
    /// The labels of one counter; `client` and `app` are empty for calls without a key.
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
        case noAnswer

        fileprivate var label: String {
            switch self {
            case .errcode(let errcode): String(errcode)
            case .httpError(let status): "http-\(status)"
            case .notSent: "not-sent"
            case .noAnswer: "no-answer"
            }
        }
    }

    private struct State {
        var counts: [Series: Int] = [:]
        /// Under nil are the paths of calls without a key.
        var pathsByClient: [String?: Set<String>] = [:]

        /// A client that has used up its share of paths is counted under `other`.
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
    /// Beyond `maxSeries`, new series keep only their errcode.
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
