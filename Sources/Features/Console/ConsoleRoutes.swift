package import HTTPServer
import HTTPTypes
import HummingbirdCore
import KeeperConfiguration
package import KeeperNode

/// The console's routes.
package enum ConsoleRoutes {
    /// The console's files, its login, and the status and history that it displays.
    package static func all(node: any NodeAPI, resources: ServerResources) -> [Route] {
        let status = StatusController(node: node, recorder: resources.recorder, renderQueue: resources.renderQueue)
        let login = LoginController(sessions: resources.sessions, limiter: resources.limiter, log: resources.log)

        let observer = Route.Audience.client(.observe)
        return [
            Route(.get, "/", for: observer) { _, _ in EmbeddedFiles.consolePage() }.behind(LoginPageMiddleware()),
            Route(.get, "/console/{version}/{folder}/{name}", for: .anyone) { request, _ in
                try EmbeddedFiles.module(at: request.uri.path)
            },
            Route(.get, "/status", for: observer, parameters: ["search", "sort", "page", "limit"], use: status.status),
            Route(.get, "/history", for: observer, parameters: ["appid", "limit"], use: status.history),
            Route(.post, "/login", for: .anyone, use: login.logIn),
            Route(.post, "/logout", for: .anyone, use: login.logOut),
        ]
    }
}
