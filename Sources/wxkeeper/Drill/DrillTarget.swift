import CurlClient
import Drills
import Localization

/// A cluster that has passed the checks before a drill, and the requests that the drill repeats.
struct DrillTarget {
    struct Read {
        let app: String
        let request: CurlRequest
    }

    private struct StatusPage {
        let status: ClusterStatus
        let request: CurlRequest
    }

    private static let maxStatusRetries = 4

    /// The response to `statusRequest` before the drill.
    let status: ClusterStatus
    let statusRequest: CurlRequest
    let readinessRequest: CurlRequest
    /// Never empty.
    let reads: [Read]

    /// Checks the key and the cluster, without changing anything.
    ///
    /// Unless the drill `willStepDown`, the cluster's problems are only printed as warnings.
    init(_ remote: RemoteOptions, willStepDown: Bool) async throws {
        let overview = try await Self.overview(at: remote)
        if willStepDown, !overview.hasAllApps {
            throw CommandError(.failed, DrillPhrase.needsAllApps)
        }
        if willStepDown, !overview.obstacles.isEmpty {
            throw CommandError(.failed, DrillPhrase.notStarted(overview.obstacles))
        }
        for summary in overview.problemSummaries {
            Terminal.warn(summary)
        }

        let page = try await Self.firstReadablePage(at: remote, pageCount: overview.pageCount)
        status = page.status
        statusRequest = page.request
        readinessRequest = try await remote.exchange("/readyz", needsKey: false).request

        var reads: [Read] = []
        for app in page.status.appsToRead {
            let exchange = try await remote.exchange("/token", query: ["appid": app])
            // A key without `read` should get one clear error, rather than a drill that blames the cluster.
            guard exchange.response.status != 403 else { throw remote.error(in: exchange.response) }
            reads.append(Read(app: app, request: exchange.request))
        }
        self.reads = reads
    }

    /// Reads the status, giving the heartbeats a few seconds to catch up with a recent change.
    private static func overview(at remote: RemoteOptions) async throws -> ClusterStatus {
        var status = try await statusPage(at: remote, query: ["sort": "state"]).status
        for _ in 1...maxStatusRetries where status.mayBeSettling {
            try await Task.sleep(for: .seconds(1))
            status = try await statusPage(at: remote, query: ["sort": "state"]).status
        }
        return status
    }

    /// Finds a page of the status with apps that the key may read, in an order that does not change during a fault.
    private static func firstReadablePage(at remote: RemoteOptions, pageCount: Int) async throws -> StatusPage {
        for number in stride(from: 1, through: pageCount, by: 1) {
            let page = try await statusPage(at: remote, query: ["sort": "appid", "page": "\(number)"])
            if !page.status.appsToRead.isEmpty { return page }
        }
        throw CommandError(.failed, DrillPhrase.nothingToRead)
    }

    /// Retries a 5xx response, so that a load balancer that already uses a dead node can still be diagnosed.
    private static func statusPage(
        at remote: RemoteOptions,
        query: KeyValuePairs<String, String?>
    ) async throws -> StatusPage {
        var exchange = try await remote.exchange("/status", query: query)
        for _ in 1...maxStatusRetries where exchange.response.status >= 500 {
            exchange = try await remote.exchange("/status", query: query)
        }
        return StatusPage(status: try remote.body(of: exchange.response), request: exchange.request)
    }
}
