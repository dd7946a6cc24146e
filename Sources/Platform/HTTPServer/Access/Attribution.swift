package import Alarms
import Basics
package import KeeperConfiguration
package import KeeperCore
package import Localization
import Synchronization

/// What is known about a request so far, for the call log, the usage statistics and its `RequestOutcome`.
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
        /// Why the request failed, if the handler returns a response or throws a less specific error.
        package var error: Message?
        /// See `RequestOutcome.userError`.
        package var userError: Message?
        /// How long a gateway call took.
        package var wait = Duration.zero
        /// Nil if the request's outcome is not counted, as for health checks and operators' requests.
        package var kind: RequestOutcome.Kind?
        /// The ticket type if there is one, or else the path, with any possible secrets masked.
        package var resource: String?
        /// The appid as the caller sent it, on the paths that accept it in the body.
        ///
        /// It is untrusted.
        package var requestedApp: String?
        /// What the caller sent in place of a valid key.
        var rejectedKey: Secret?
    }

    private let current = Mutex(Details())

    package var details: Details { current.withLock { $0 } }

    /// Updates the details under the lock.
    package func update(_ change: (inout Details) -> Void) {
        current.withLock { change(&$0) }
    }

    func record(route: Route) {
        update { details in
            details.kind = route.outcomeKind
            details.resource = route.path
        }
    }

    package func record(app: App) {
        update { $0.app = app.id }
    }
}
