package import Basics
package import HTTPServer
import HTTPTypes
import HummingbirdCore
package import KeeperConfiguration
package import KeeperCore

/// The console's routes.
package enum ConsoleRoutes {
    /// Ends a session on every node, and returns the nodes that have not confirmed it.
    package typealias EndSession = @Sendable (ConsoleSession) async -> [NodeName]
    /// Adds a login to the audit trail.
    package typealias RecordLogin = @Sendable (_ client: String, IPAddress) async -> Void

    /// The console's files and its login.
    package static func all(
        resources: ServerResources,
        recordLogin: @escaping RecordLogin,
        endSession: @escaping EndSession
    ) -> [Route] {
        let login = LoginController(
            sessions: resources.sessions,
            limiter: resources.limiter,
            recordLogin: recordLogin,
            endSession: endSession
        )

        return [
            Route(.get, "/", for: .client(.observe)) { _, _ in EmbeddedFiles.consolePage() }
                .scoped().behind(LoginPageMiddleware()),
            Route(.get, "/console/{version}/{folder}/{name}", for: .anyone) { request, _ in
                try EmbeddedFiles.module(at: request.uri.path)
            },
            Route(.post, "/login", for: .anyone, use: login.logIn),
            Route(.post, "/logout", for: .anyone, use: login.logOut),
        ]
    }
}
