import HTTPTypes
package import Hummingbird

/// The routes that a node serves itself, used to build its routers.
package struct RouteTable: Sendable {
    /// Responds to a request that has no route, or returns nil for a 404.
    package typealias Fallback = @Sendable (Request, RouteContext) async -> Response?

    let routes: [Route]
    let fallback: Fallback
    let gatekeeper: Gatekeeper

    /// Whether a request's target matches a route, ignoring extra slashes.
    ///
    /// A route with a `{name}` parameter matches any path with the same first segment.
    func contains(target: String) -> Bool {
        let segments = target.prefix { $0 != "?" && $0 != "#" }.split(separator: "/")
        return routes.contains { route in
            let pattern = route.path.split(separator: "/")
            return pattern.contains("{name}") ? pattern.first == segments.first : pattern == segments
        }
    }

    /// The router for `node.listen`.
    func makeRouter() -> RouterResponder<RouteContext> {
        let router = Router(context: RouteContext.self)
        let knownPaths = Array(Set(routes.map(\.path)))
        router.add(middleware: FallbackMiddleware(fallback: fallback, gatekeeper: gatekeeper, knownPaths: knownPaths))
        add(routes, to: router)
        return router.buildResponder()
    }

    /// The router for `node.public`, where keys grant no access.
    func makePublicRouter() -> RouterResponder<RouteContext> {
        let router = Router(context: RouteContext.self)
        router.add(middleware: PublicPortMiddleware())
        add(routes.filter(\.isPublic), to: router)
        return router.buildResponder()
    }

    private func add(_ routes: [Route], to router: Router<RouteContext>) {
        for (path, routes) in Dictionary(grouping: routes, by: \.path) {
            let allowedMethods = routes.flatMap(\.allowedMethods)
            // With the wrong method, a request must get 405 here rather than go to the fallback.
            for method in CheckedHead.methods {
                let route = routes.first { $0.allowedMethods.contains(method) } ?? routes[0]
                let group = router.group()
                if let middleware = route.middleware {
                    group.add(middleware: middleware)
                }
                group.add(
                    middleware: AccessMiddleware(route: route, allowedMethods: allowedMethods, gatekeeper: gatekeeper)
                )
                group.on(RouterPath(path), method: method) { try await route.handler($0, $1) }
            }
        }
    }
}
