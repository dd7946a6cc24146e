package import KeeperCore

/// The failed gateway calls that exceeded a quota.
package struct FailedCalls: Hashable, Sendable {
    /// One client's share of the failed calls.
    package struct Share: Hashable, Sendable {
        package let client: String
        package let calls: Int
        package let failed: Int

        package init(client: String, calls: Int, failed: Int) {
            self.client = client
            self.calls = calls
            self.failed = failed
        }
    }

    /// The reason a call failed.
    package enum Cause: Hashable, Sendable {
        case errcode(Int)
        /// WeChat responded with an HTTP error.
        case status(Int)
        /// The node rejected the call, could not send it or got no response.
        ///
        /// `code` is the error's `Message.code`.
        case own(code: String)
    }

    /// The maximum number of clients listed in an alarm.
    package static let maxClients = 3

    package let app: AppID
    package let path: String
    package let cause: Cause
    /// The clients with the largest shares, in descending order.
    package var clients: [Share]

    package init(app: AppID, path: String, cause: Cause, clients: [Share]) {
        self.app = app
        self.path = path
        self.cause = cause
        self.clients = clients
    }
}
