package import KeeperCore
import Localization

/// The calls through the gateway that an alarm is about.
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

    /// Why a call has failed.
    package enum Cause: Hashable, Sendable {
        case errcode(Int)
        /// WeChat responded with an HTTP error.
        case status(Int)
        /// The node rejected the call, could not send it or got no response, and `code` is that error's `Message.code`.
        case own(code: String)
    }

    /// How many clients an alarm names.
    package static let maxClients = 3

    package let app: AppID
    /// The path and the cause of most of the failures.
    package let path: String
    package let cause: Cause
    /// What the cause means, if that is known.
    var explanation: Localized?
    /// The clients with the largest shares, in descending order.
    package var clients: [Share]

    package init(app: AppID, path: String, cause: Cause, clients: [Share]) {
        self.app = app
        self.path = path
        self.cause = cause
        self.clients = clients
    }
}
