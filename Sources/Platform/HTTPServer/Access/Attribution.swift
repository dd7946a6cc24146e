package import KeeperConfiguration
package import KeeperCore
package import Localization
import Synchronization

/// What is known about a request so far, for the call log and usage statistics.
///
/// Each step records what it learns, so the request can be logged even if a later step throws.
package final class Attribution: Sendable {
    package struct Details: Sendable {
        /// The id of the client that sent the key or pass, empty for a keyless call, or nil if unauthenticated.
        package var client: String?
        /// The digest of the request's key, if the key was accepted or has expired.
        package var keyDigest: [UInt8]?
        /// The app that the request is for, once the caller has been authorized to use it.
        package var app: AppID?
        /// The errcode from WeChat's last response.
        package var errcode = 0
        package var rid: String?
        /// One of our own errors that was returned as a response instead of being thrown.
        package var error: Message?
    }

    private let current = Mutex(Details())

    package var details: Details { current.withLock { $0 } }

    /// Updates the details under the lock.
    package func update(_ change: (inout Details) -> Void) {
        current.withLock { change(&$0) }
    }

    package func record(app: App) {
        update { $0.app = app.id }
    }
}
