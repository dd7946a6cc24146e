import HTTPTypes
import Hummingbird
import KeeperConfiguration
import KeeperHTTP
import KeeperNode
import KeeperTraffic
import WeChatGateway

/// Every path that a node answers itself; any other goes to the gateway.
struct Routes: Sendable {
    /// WeChat has nothing below these, so a path there that has no route is a misspelling of ours.
    static let reservedPrefixes = [
        "/token/", "/ticket/", "/jssdk/", "/status/", "/history/", "/calls/", "/usage/", "/metrics/", "/operate/",
        "/admin/", "/callback/", "/events/", "/inbox/", "/internal/",
    ]

    /// The only ones at `node.public`.
    private static let publicPaths = ["/callback/{name}", "/livez"]

    let all: [Route]
    private let dropIn: DropInController

    init(
        tokens: TokenController,
        signatures: SignatureController,
        dropIn: DropInController,
        health: HealthController,
        status: StatusController,
        traffic: TrafficController,
        metrics: MetricsController,
        operate: OperateController,
        admin: AdminController,
        login: LoginController,
        callbacks: CallbackController,
        events: EventsController,
        inbox: InboxController,
        peers: PeerController
    ) {
        self.dropIn = dropIn
        let reader = Route.Audience.client(.read)
        let observer = Route.Audience.client(.observe)
        let administrator = Route.Audience.client(.admin)
        all = [
            Route(.get, "/token", for: reader, parameters: ["appid"], read: tokens.token),
            Route(.post, "/token/refresh", for: .client(.refresh), use: tokens.report),
            Route(.get, "/ticket", for: reader, parameters: ["appid", "type"], read: tokens.ticket),
            Route(.get, "/jssdk/config", for: reader, parameters: ["appid", "url", "type"], use: signatures.signPage),
            Route(
                .get,
                "/card/signature",
                for: reader,
                parameters: ["appid", "card_id", "code", "openid"],
                use: signatures.signCard
            ),

            Route(.get, "/cgi-bin/token", for: .sdk, read: dropIn.token),
            Route(
                .post,
                "/cgi-bin/stable_token",
                for: .sdk,
                read: dropIn.stableTokenFromMemory,
                use: dropIn.stableToken
            ),
            Route(.get, "/cgi-bin/gettoken", for: .sdk, read: dropIn.weComToken),
            Route(.get, "/cgi-bin/ticket/getticket", for: .sdk, read: dropIn.ticket),
            Route(.get, "/cgi-bin/ticket/get", for: .sdk, read: dropIn.ticket),
            Route(.get, "/cgi-bin/get_jsapi_ticket", for: .sdk, read: dropIn.weComTicket),

            Route(.get, "/livez", for: .anyone, use: health.liveness),
            Route(.get, "/readyz", for: .anyone, use: health.readiness),
            Route(.get, "/health", for: .anyone, use: health.readiness),
            Route(.get, "/leader", for: .anyone, use: health.leadership),
            Route(.get, "/openapi.yaml", for: .anyone) { _, _ in EmbeddedFiles.openAPI },

            Route(.get, "/", for: observer) { _, _ in EmbeddedFiles.statusPage },
            Route(.get, "/status", for: observer, parameters: ["search", "sort", "page", "limit"], use: status.status),
            Route(.get, "/history", for: observer, parameters: ["appid", "limit"], use: status.history),
            Route(
                .get,
                "/calls",
                for: observer,
                parameters: ["search", "client", "appid", "errcode", "failed", "limit"],
                use: traffic.calls
            ),
            Route(.get, "/usage", for: observer, parameters: ["day", "client", "appid", "limit"], use: traffic.usage),
            Route(.get, "/metrics", for: observer, parameters: ["apps"], use: metrics.metrics),
            Route(.post, "/operate/step-down", for: .client(.operate), use: operate.stepDown),
            Route(.post, "/operate/refresh", for: .client(.operate), use: operate.forceRefresh),
            Route(.post, "/operate/alarm-test", for: .client(.operate), use: operate.testAlarm),

            Route(.post, "/login", for: .anyone, use: login.logIn),
            Route(.post, "/logout", for: .anyone, use: login.logOut),

            Route(.get, "/admin/clients", for: observer, use: admin.listClients),
            Route(.get, "/admin/clients/{name}", for: observer, use: admin.showClient),
            Route(.put, "/admin/clients/{name}", for: administrator, parameters: ["force"], use: admin.putClient),
            Route(.delete, "/admin/clients/{name}", for: administrator, parameters: ["force"], use: admin.revokeClient),
            Route(.post, "/admin/clients/{name}/rotate", for: administrator, use: admin.rotateKey),
            Route(.get, "/admin/apps", for: observer, use: admin.listApps),
            Route(.get, "/admin/apps/{name}", for: observer, use: admin.showApp),
            Route(.put, "/admin/apps/{name}", for: administrator, parameters: ["force"], use: admin.putApp),
            Route(.delete, "/admin/apps/{name}", for: administrator, use: admin.removeApp),

            Route(.get, "/callback/{name}", for: .anyone, use: callbacks.check),
            Route(.post, "/callback/{name}", for: .anyone, use: callbacks.push),
            Route(.get, "/events", for: .client(.listen), parameters: ["appid", "wait", "push"], use: events.fetch),
            Route(.post, "/events/ack", for: .client(.listen), use: events.acknowledge),
            Route(.get, "/inbox", for: observer, use: inbox.show),
            Route(.post, "/operate/events/retry", for: .client(.operate), use: inbox.retry),
            Route(.post, "/operate/events/discard", for: .client(.operate), use: inbox.discard),

            Route(.post, PeerResponder.path, for: .peer, use: peers.answer),
        ]
    }

    /// Whether a request's target has a route or lies below `/admin` or `/callback`, with its slashes ignored.
    func contains(target: String) -> Bool {
        let segments = target.prefix { $0 != "?" && $0 != "#" }.split(separator: "/")
        return ["admin", "callback"].contains(segments.first)
            || all.contains { $0.path.split(separator: "/") == segments }
    }

    /// The router at `node.listen`.
    func makeRouter(
        gatekeeper: Gatekeeper,
        gateway: Gateway,
        recorder: TrafficRecorder
    ) -> RouterResponder<RouteContext> {
        let router = Router(context: RouteContext.self)
        let knownPaths = Array(Set(all.map(\.path)))
        router.add(middleware: GatewayMiddleware(gateway: gateway, gatekeeper: gatekeeper, knownPaths: knownPaths))
        add(all, to: router, gatekeeper: gatekeeper, recorder: recorder)
        return router.buildResponder()
    }

    /// The router at `node.public`, where no key opens anything.
    func makePublicRouter(gatekeeper: Gatekeeper, recorder: TrafficRecorder) -> RouterResponder<RouteContext> {
        let router = Router(context: RouteContext.self)
        add(all.filter { Self.publicPaths.contains($0.path) }, to: router, gatekeeper: gatekeeper, recorder: recorder)
        return router.buildResponder()
    }

    private func add(
        _ routes: [Route],
        to router: Router<RouteContext>,
        gatekeeper: Gatekeeper,
        recorder: TrafficRecorder
    ) {
        for (path, routes) in Dictionary(grouping: routes, by: \.path) {
            let allowedMethods = routes.flatMap(\.allowedMethods)
            // With the wrong method, a request must get 405 here rather than go to the gateway.
            for method in CheckedHead.methods {
                let route = routes.first { $0.allowedMethods.contains(method) } ?? routes[0]
                let group = router.group()
                if path == WechatyMiddleware.path {
                    group.add(middleware: WechatyMiddleware(dropIn: dropIn, recorder: recorder))
                }
                if route.countsAsRead {
                    group.add(middleware: ReadCountingMiddleware(path: path, recorder: recorder))
                }
                if path == LoginPageMiddleware.path {
                    group.add(middleware: LoginPageMiddleware())
                }
                group.add(
                    middleware: AccessMiddleware(route: route, allowedMethods: allowedMethods, gatekeeper: gatekeeper)
                )
                group.on(RouterPath(path), method: method) { try await route.handler($0, $1) }
            }
        }
    }
}
