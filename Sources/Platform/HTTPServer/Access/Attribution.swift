package import KeeperConfiguration
package import KeeperCore
import Synchronization

/// What has been found out about one request so far, for the call log and the usage.
///
/// Each step notes what it learns, so that whoever records the request at its end knows it even if a later step throws.
package final class Attribution: Sendable {
    package struct Facts: Sendable {
        /// Whose key or pass it has shown; empty for a call that needs none, and nil for a stranger.
        package var client: String?
        /// The digest of the key that it has shown, if that was accepted or has ended.
        package var keyDigest: [UInt8]?
        /// The app that it is for, once the caller is known to be allowed to use it.
        package var app: AppID?
        /// From WeChat's last answer.
        package var errcode = 0
        package var rid: String?
        /// The code of a failure of ours, where the `Failure` that is thrown does not tell it.
        package var error: String?
    }

    private let current = Mutex(Facts())

    package var facts: Facts { current.withLock { $0 } }

    package func note(_ change: (inout Facts) -> Void) {
        current.withLock { change(&$0) }
    }

    package func note(app: App) {
        note { $0.app = app.id }
    }
}
