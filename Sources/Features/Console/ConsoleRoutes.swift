package import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration

/// The console's routes.
package enum ConsoleRoutes {
    /// The console's files and its login.
    package static func all(resources: ServerResources) -> [Route] {
        let login = LoginController(sessions: resources.sessions, limiter: resources.limiter, log: resources.log)

        return [
            Route(.get, "/", for: .client(.observe)) { _, _ in EmbeddedFiles.consolePage() }
                .behind(LoginPageMiddleware()),
            Route(.get, "/console/{version}/{folder}/{name}", for: .anyone) { request, _ in
                try EmbeddedFiles.module(at: request.uri.path)
            },
            Route(.post, "/login", for: .anyone, use: login.logIn),
            Route(.post, "/logout", for: .anyone, use: login.logOut),
        ]
    }
}
