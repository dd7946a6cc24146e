package import KeeperCore

/// The calls through the gateway that an alarm is about.
package struct FailedCalls: Hashable, Sendable {
    /// One client's part in them.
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

    /// Why a call has failed.
    package enum Cause: Hashable, Sendable {
        case errcode(Int)
        /// WeChat answered with an HTTP error.
        case status(Int)
        /// The node refused the call, could not send it or got no answer; the code is that of its message.
        case own(code: String)
    }

    /// How many clients an alarm names.
    package static let maxClients = 3

    package let app: AppID
    /// The path and the cause of most of the failures.
    package let path: String
    package let cause: Cause
    /// Those who had the largest part, in that order.
    package var clients: [Share]

    package init(app: AppID, path: String, cause: Cause, clients: [Share]) {
        self.app = app
        self.path = path
        self.cause = cause
        self.clients = clients
    }
}
